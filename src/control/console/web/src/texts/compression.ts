// The compression of a bucket.

export const compression = {
  about: "Clients notice nothing. Files that are already stored stay as they are.",
  byCluster: "That is the setting of the cluster.",
  clusterHas: (mode: string) => `Its setting is now “${mode}”.`,
  follow: "Follow the cluster",
  forBuckets: "This holds for all buckets without a setting of their own.",
  modes: {
    off: { label: "Off", hint: "New files are stored as they arrive." },
    on: { label: "On", hint: "New files that shrink are compressed, unless they are encrypted." },
    "also-encrypted": {
      label: "On, also for encrypted files",
      hint: "New files are compressed before the cluster encrypts them. Their length on disk then tells something about their content.",
    },
  },
  newFiles: "Compression of new files",
  noEffect: "New files here are encrypted, so “On” compresses none of them.",
  notCounted: "This node has not yet counted what compression saves.",
  saves: (size: string) => `Compression saves ${size}.`,
  shrunk: (plain: string, stored: string) =>
    `In the whole cluster, ${plain} are stored as ${stored}, before parity.`,
  title: "Compression",
};
