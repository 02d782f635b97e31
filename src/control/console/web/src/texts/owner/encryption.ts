// Encryption.

export const encryption = {
  chooseKey: "Choose a key",
  clusterKey: "The key of the cluster",
  clusterKeyHint: "Clients need no change. (SSE-S3)",
  encryption: "Encryption",
  encryptionScope:
    "It counts for new files; those that exist stay as they are. Names, metadata and tags are not encrypted.",
  encryptsAll: "The cluster encrypts all new files, in every bucket.",
  encryptsCluster: "New files are encrypted on disk with the key of the cluster.",
  encryptsNamed: (key: string) => `New files are encrypted on disk with the key “${key}”.`,
  encryptsNothing: "New files are stored as they come, unless their upload asks for encryption.",
  encryptWith: "Encrypt new files with",
  keyName: "Name of the key",
  keyNameHint: "An operator makes these keys.",
  keyUnusable: (key: string) =>
    `The key “${key}” does not exist or is disabled, so every upload would fail. Nothing was saved.`,
  namedKey: "A named key",
  namedKeyHint:
    "An operator can disable it to make its files unreadable. They cannot be public. (SSE-KMS)",
  noEncryption: "Nothing",
  noEncryptionHint: "Unless an upload asks for it, or the cluster encrypts everything.",
  noNamedKeys: "There is none yet. Make one under Encryption in the main menu.",
};
