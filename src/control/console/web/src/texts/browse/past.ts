// The past of a bucket.

export const past = {
  backToNow: "Back to now",
  beforeBucket: (time: string) =>
    `The bucket was made later, on ${time}. Only versions that were copied from another store can be older.`,
  beforeRestore: "Before the last restore",
  dateAndTime: "Date and time",
  dayAgo: "A day ago",
  farthestBack: "As far back as possible",
  hourAgo: "An hour ago",
  madeAt: (time: string) => `The bucket was made on ${time}.`,
  noPast: "This bucket keeps no past",
  noPastAsk: "The owner of the bucket can turn versioning on.",
  noPastHint:
    "Versioning is off, so a file that is deleted or overwritten is gone for good. There is nothing to show or to rewind to.",
  noPastSwitch: "If you turn it on, you can undo every change from then on.",
  nothingThen: "Nothing was here at that time",
  notPast: "Choose a time in the past.",
  restoreBucket: "Restore this bucket",
  restoreFolder: "Restore this folder",
  rewind: "Rewind",
  rewindHint: "See the files as they were, and download or restore them. Looking changes nothing.",
  rewindTitle: "Rewind to a past time",
  rewound: (time: string) => `As it was on ${time}`,
  rewoundHint: "Read-only. Versions that were deleted for good since then are missing.",
  rewoundWithGaps:
    "Read-only. What was overwritten or deleted while versioning was not on is missing.",
  showDeleted: "Show deleted",
  toVersioning: "Versioning settings",
  weekAgo: "A week ago",
  zone: (zone: string) => `Your time zone is ${zone}.`,
};
