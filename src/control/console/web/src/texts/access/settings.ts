// The settings of the cluster.

export const settings = {
  allow: "Allow",
  anySite: "Any site",
  block: "Block",
  blockAbout:
    "While this is on, nothing is public, whatever the settings of a bucket say. While it is off, each bucket decides for itself.",
  blockBody:
    "Public folders and files stop answering at once, in all buckets. Keys and shared links go on working.",
  blockPublic: "Block all public access",
  blockTitle: "Block all public access?",
  chooseSites: "Choose sites",
  longerDefaults: (count: string, buckets: string) =>
    `Buckets with a longer default retention: ${count}. New versions get only this limit in ${buckets}.`,
  maxRetention: "Longest lock",
  maxRetentionAbout:
    "No file can get a longer retention than this. As it can shorten the locks of new versions, it is set only on a node. Give days (90d), years (10y) or off:",
  newBuckets: "In new buckets",
  on: "On",
  ownership: "ACLs in new buckets",
  ownershipAbout:
    "ACLs are an older way to give access. Switch them on only for applications that need them: policies can do more.",
  ownershipDialogAbout: "Buckets that exist stay as they are.",
  declaration: "The store as a file",
  declarationAbout:
    "All settings, buckets, users and policies, without secrets or objects. The command hamster apply makes another store match it.",
  downloadDeclaration: "Download store.yaml",
  settingsAbout: "These hold for the whole cluster.",
  someSites: "Some sites",
  switches: {
    "allow-public-policies": {
      title: "Public policies in new buckets",
      about: "While this is on, a policy is enough to make a new bucket public, as in MinIO.",
      on: "New buckets will accept a public policy. Buckets that exist stay as they are.",
      off: "New buckets without ACLs will block public policies. What is public stays public.",
    },
    "drop-first-slash": {
      title: "Drop the first slash of a name",
      about: "While this is on, an application that asks for /a gets the file a, as in MinIO.",
      on: "/a and a will be the same file. This works only if no name begins with a slash.",
      off: "Applications that ask for /a will no longer find the file a.",
    },
    "folders-as-buckets": {
      title: "Folders as buckets",
      about: "While this is on, empty folders in the data directory become buckets, as in MinIO.",
      on: "A node looks for such folders each time it starts.",
      off: "Buckets that were made from folders stay.",
    },
  },
  turnOff: "Switch off",
  turnOn: "Switch on",
  unblockBody: "What the settings of a bucket make public can be read by everybody at once.",
  unblockTitle: "Allow public access again?",
  webPages: "Web pages (CORS)",
  webPagesAbout:
    "The sites whose pages may use buckets that have no CORS rules. A page still needs a key, a signed link or a public folder.",
  webPagesDialogAbout: "Leave it empty to allow none.",
};
