// Public access and ACLs.

export const publicAccess = {
  acls: "ACLs",
  aclsMean:
    "ACLs are an older way to give access. Switch them on only for an application that needs them.",
  aclsReturn: "ACLs that files have from an earlier time count again at once.",
  block: "Block of public access",
  blockHints: {
    BlockPublicPolicy: "A public policy cannot be saved. (BlockPublicPolicy)",
    RestrictPublicBuckets: "Nobody without a key gets in by the policy. (RestrictPublicBuckets)",
    BlockPublicAcls: "A public ACL cannot be set. (BlockPublicAcls)",
    IgnorePublicAcls: "Public ACLs that exist do not count. (IgnorePublicAcls)",
  },
  blockMeans: "Keeps the bucket from becoming public by mistake, whatever its policy and ACLs say.",
  blocks: {
    BlockPublicPolicy: "Refuse public policies",
    RestrictPublicBuckets: "Ignore a public policy",
    BlockPublicAcls: "Refuse public ACLs",
    IgnorePublicAcls: "Ignore public ACLs",
  },
  closesPolicy: "What the policy makes public will stop being public at once.",
  copyUrl: (folder: string) => `Copy the public URL of ${folder}`,
  granteeEverybody: "Everybody, without a key",
  granteeUsers: "Every user",
  makeThisPrivate: (folder: string) => `Make private: ${folder}`,
  nothingPublic:
    "This bucket is private: neither its policy nor its ACL lets anybody in without a key. Where ACLs are on, single files can still be public.",
  ownership: "ACLs and who owns files",
  ownershipHints: {
    BucketOwnerEnforced:
      "Only policies give access, and all files belong to the owner of the bucket.",
    BucketOwnerPreferred:
      "ACLs count, so single files may be shared or public. A file belongs to whoever writes it, unless they hand it over with bucket-owner-full-control.",
    ObjectWriter:
      "ACLs count, so single files may be shared or public. A file belongs to whoever writes it.",
  },
  ownerships: {
    BucketOwnerEnforced: "Off",
    BucketOwnerPreferred: "On, and writers can hand files over",
    ObjectWriter: "On",
  },
  partly: "In part",
  permissions: {
    FULL_CONTROL: "may list and write files, and change the ACL",
    READ: "may list files",
    READ_ACP: "may read the ACL",
    WRITE: "may write files",
    WRITE_ACP: "may change the ACL",
  },
  publicAccess: "Public access",
  publicByAcl: "This bucket is public because of its ACL.",
  publicByPolicy: "The policy of this bucket opens the following to anybody, without a key.",
  publicHeldBack:
    "This bucket is private. Its policy would open the following to anybody, but the block of public access prevents that.",
  publicParts: "What the policy makes public",
  seePolicy: "See the policy",
  wakesAcls: "If ACLs are on, files that have a public ACL will be open to anybody at once.",
  wakesPolicy:
    "The policy of this bucket is public. What it opens will be open to anybody at once.",
  wholeBucket: "The whole bucket",
};
