// Every text of the console. To translate it, translate this file.
//
// A text is a whole sentence or label; one with values is a function. Use it by its whole path,
// `t.section.name`: the linter finds unused texts that way. Users' text is passed in through
// `visible()`.

export const language = "en";

const pluralRules = new Intl.PluralRules(language);

/** `count(3, "file", "files")` is "3 files". */
export function count(number: number, one: string, other: string): string {
  return `${number.toLocaleString(language)} ${pluralRules.select(number) === "one" ? one : other}`;
}

function capitalized(sentence: string): string {
  return sentence.replace(/^[a-z](?=[a-z]*[ ,])/, (first) => first.toUpperCase());
}

export const t = {
  ui: {
    actions: "Actions",
    breadcrumb: "Path",
    cancel: "Cancel",
    close: "Close",
    closePanel: "Close details",
    copied: "Copied",
    copy: "Copy",
    copyThis: (what: string) => `Copy: ${what}`,
    dismiss: "Dismiss",
    documentTitle: (title: string) => `${title} · Hamster`,
    hide: "Hide",
    justNow: "just now",
    loading: "Loading…",
    name: "Name",
    nameTwice: "This name is in the list already.",
    notCopied: "The browser did not allow copying.",
    notFound: "Page not found",
    notFoundHint: "There is nothing at this address",
    notifications: "Notifications",
    optional: "optional",
    pairName: (row: number) => `Name ${row}`,
    pairValue: (row: number) => `Value ${row}`,
    removePair: (row: number) => `Remove row ${row}`,
    retry: "Try again",
    select: (name: string) => `Select ${name}`,
    selectAll: "Select all",
    show: "Show",
    shownOnce: "Copy it now and keep it safe. It cannot be shown again.",
    soon: "in under a minute",
    toBuckets: "Go to buckets",
    typeToConfirm: (name: string) => `Type “${name}” to confirm`,
    unit: "Unit",
    value: "Value",
  },

  errors: {
    byStatus: {
      403: "The request was refused.",
      404: "It was not found.",
      413: "A proxy in front of Hamster refused the request because it is too large.",
      429: "There are too many requests. Wait a moment and try again.",
      502: "The proxy in front of Hamster cannot reach it. The node may be restarting.",
      503: "Hamster cannot answer at the moment. Try again soon.",
      504: "The proxy in front of Hamster gave up waiting for an answer.",
    } as Partial<Record<number, string>>,
    denied: "You do not have permission for this. An administrator can give it to you.",
    notLoaded: "This could not be loaded",
    notUnderstood:
      "The answer was incomplete or did not come from Hamster. Check the proxy in front of it.",
    outdated: "This could not be refreshed and may be out of date",
    screen: "The console has failed to show this",
    status: (status: number) => `The request failed with HTTP status ${status}.`,
    unreachable: "Hamster cannot be reached. Check your connection, and that the node is running.",
  },

  frame: {
    access: "Access",
    account: (name: string) => `Account: ${name}`,
    buckets: "Buckets",
    darkTheme: "Dark theme",
    encryption: "Encryption",
    health: "Health",
    lightTheme: "Light theme",
    mainMenu: "Main",
    menu: "Menu",
    myKeys: "My keys",
    nodes: "Nodes",
    notOpened: "The console could not be opened",
    plainHttp:
      "This connection is not encrypted. Others on the network can read your keys and files.",
    product: "Hamster",
    release: (release: string, node: string) => `Hamster ${release} on ${node}`,
    signOut: "Sign out",
    skip: "Skip to content",
    systemTheme: "System theme",
  },

  signIn: {
    accessKey: "Access key",
    ended: "Your session has ended. Sign in again to continue where you were.",
    noCookie:
      "The key is right, but the session's cookie did not come back. Allow cookies for this site.",
    noOffers: "Single sign-on could not be looked up",
    or: "or",
    secretKey: "Secret key",
    sessionToken: "Session token",
    signOn: (provider: string) => `Sign in with ${provider}`,
    signOnFailed: "Single sign-on has failed",
    submit: "Sign in",
    temporary: "I have a temporary key",
    title: "Sign in to Hamster",
    whichKey:
      "Use the same key pair as in your S3 tools. The browser does not keep the secret key.",
  },

  // The list of buckets, and the files in a bucket.
  browse: {
    buckets: "Buckets",
  },

  // Uploads, downloads, previews, links, and jobs that copy, move or delete.
  transfer: {
    title: "Transfers",
  },

  // New buckets, the settings of a bucket, and the policy editor.
  owner: {
    // A new bucket
    createBucket: "Create bucket",
    keepVersions: "Keep versions",
    keepVersionsHint:
      "Files that are replaced or deleted can be brought back. Their old versions use space.",
    madeWithoutVersions: "The bucket was made, but it does not keep versions",
    nameAddress: "A name cannot look like an IP address.",
    nameDots: "A dot cannot stand beside another dot or a dash.",
    nameEnds: "A name begins and ends with a letter or a digit.",
    nameHint: "Small letters, digits, dots and dashes. It cannot be changed later.",
    nameLetters: "Use only the letters a to z, digits, dots and dashes.",
    nameLong: "A name has at most 63 characters.",
    nameReserved: (part: string) => `S3 reserves names with “${part}” at this place.`,
    nameShort: "A name has at least 3 characters.",
    nameTaken: "A bucket with this name exists already.",
    nameUpperCase: "A name cannot have capital letters.",
    newBucket: "New bucket",
    objectLock: "Object lock",
    objectLockHint:
      "Lets you protect versions from deletion for a time. It keeps versions, and cannot be switched off later.",

    // Policies in words
    actionWords: {
      "*": "do everything in S3, IAM and STS",
      "admin:*": "run the cluster",
      "admin:createjointoken": "add nodes",
      "iam:*": "manage users and policies",
      "s3:*": "do everything in S3",
      "s3:abortmultipartupload": "cancel uploads",
      "s3:bypassgovernanceretention": "bypass governance locks",
      "s3:createbucket": "make buckets",
      "s3:deletebucket": "delete buckets",
      "s3:deleteobject": "delete files",
      "s3:deleteobjectversion": "delete versions for good",
      "s3:get*": "read files and settings",
      "s3:getbucketlocation": "ask for the region",
      "s3:getbucketpolicy": "read the bucket policy",
      "s3:getobject": "read files",
      "s3:getobjecttagging": "read tags of files",
      "s3:getobjectversion": "read old versions",
      "s3:list*": "list buckets, files and uploads",
      "s3:listallmybuckets": "list buckets",
      "s3:listbucket": "list files",
      "s3:listbucketmultipartuploads": "list unfinished uploads",
      "s3:listbucketversions": "list versions",
      "s3:listmultipartuploadparts": "resume uploads",
      "s3:putbucketpolicy": "change the bucket policy",
      "s3:putobject": "write files",
      "s3:putobjecttagging": "tag files",
      "sts:assumerole": "assume the role",
      "sts:assumerolewithwebidentity": "assume the role with a login token",
    },
    allBuckets: "all buckets and their files",
    allFiles: "all files",
    anythingBut: (actions: string) => `do anything but ${actions}`,
    condition: (key: string, relation: string, values: string[]) =>
      `${key} ${relation} ${values.map((value) => `“${value}”`).join(" or ")}`,
    everybody: "everybody, with or without a key,",
    everybodyBut: (who: string) => `everybody but ${who}`,
    everything: "everything",
    filesBeginning: (prefix: string) => `files whose paths begin with ${prefix}`,
    filesIn: (files: string, bucket: string) => `${files} in ${bucket}`,
    filesUnder: (folder: string) => `files under ${folder}`,
    holder: "who has this policy",
    inWords: "What the policy says",
    matching: (pattern: string) => `what matches ${pattern}`,
    may: (who: string, what: string) => capitalized(`${who} may ${what}.`),
    mayNever: (who: string, what: string) => capitalized(`${who} is forbidden to ${what}.`),
    on: (where: string) => `On ${where}`,
    onAllBut: (where: string) => `On everything but ${where}`,
    onlyIf: (conditions: string) => `Only if ${conditions}`,
    operatorWords: {
      Bool: "is",
      DateGreaterThan: "is after",
      DateLessThan: "is before",
      "ForAnyValue:StringEquals": "includes",
      IpAddress: "is in",
      NotIpAddress: "is outside",
      NumericGreaterThan: "is more than",
      NumericLessThan: "is less than",
      StringEquals: "is",
      StringLike: "matches",
      StringNotEquals: "is not",
      StringNotLike: "does not match",
    },
    policyJson: "The policy as JSON",
    showJson: "Show as JSON",
    theAccount: "the account (root and its users)",
    theBucket: (bucket: string) => `the bucket ${bucket}`,
    theRole: (name: string) => `the role ${name}`,
    theUser: (name: string) => `the user ${name}`,
    useAction: (action: string) => `use ${action}`,
    usersOf: (provider: string) => `who logs in at ${provider}`,

    // The policy editor
    action: "Action",
    addTemplate: "Add from template",
    allowed: "Allowed",
    askLockOut: "Save a policy that may lock you out?",
    askOpen: "Save a policy that is open to everybody?",
    bucket: "Bucket",
    closesAdministration:
      "If this policy is yours too, you may not be able to change it back. Root always can.",
    closesBucket:
      "What a policy forbids also holds for you, the owner and root, in the console too. Root, and an owner with the policy ownbuckets, can still change the policy.",
    decidedBy: (statement: number, line: number) =>
      `Statement ${statement} of this policy decides (line ${line}).`,
    denied: "Denied",
    file: "File",
    fileHint: "Its whole path. It need not exist.",
    findings: "Result of the check",
    format: "Format",
    keyVerdict: "The user of the key must be allowed it, too.",
    line: (line: number) => `Line ${line}`,
    losesPolicy: "With this policy, you may no longer be able to change the policy.",
    notChecked: "The policy could not be checked",
    opensBucket:
      "This makes the bucket public. Anybody who can reach the server gets these rights:",
    opensRole: "Nothing limits who of these gets the role, and all its rights:",
    partialVerdict: "The user’s own policies were not looked at: you may not test them.",
    policy: "Policy",
    policyPlaceholder: "Paste a policy, or add one from a template.",
    policyValid: "The policy is valid.",
    resource: "Resource (ARN)",
    saveAnyway: "Save anyway",
    suggestions: "Actions that fit",
    templateNetwork: "Refuse requests from outside a network",
    templateNoDelete: "Nobody may delete files",
    templateOwnFolder: "A folder for each user",
    templatePublic: "Everybody may read a folder",
    templateRead: "Read a bucket",
    templateReadWrite: "Read and write a bucket",
    templateTls: "Refuse requests without TLS",
    templateTrustGroup: "A group of a login provider",
    templateTrustUser: "A user may assume the role",
    templateUpload: "Only upload to a bucket",
    templateUserReads: "A user may read",
    templateUserWrites: "A user may read and write",
    tryIt: "Try it",
    tryRequest: "Try this request",
    undecided: "This policy does not decide it",
    verdict: "Decision",
    who: "User",
    whoHint: "Empty: somebody without a key.",

    // Public folders
    accessChanged:
      "Somebody has changed the access to this bucket meanwhile. Nothing was saved. Read again what will happen.",
    anybodyReads: (files: string, bucket: string) =>
      `Anybody who can reach the server will be able to read ${files} in ${bucket}, without a key.`,
    askPrivate: "Make this folder private?",
    blockReturns:
      "Nothing else in the policy is public, so the bucket will block public policies again.",
    blockStaysLifted: (reason: string) =>
      `${reason}\nThe block of public access was lifted, and could not be set again. See Access in the settings of the bucket.`,
    bucketBlocks:
      "Public access to this bucket is blocked, and you may not change that. Ask its owner.",
    clusterBlocks:
      "The cluster blocks public access to all buckets. Only an administrator can switch off its setting block-public-access. Until then, share single files with a link.",
    everybodyReads: (files: string) => `Everybody may read ${files}.`,
    folder: "Folder",
    folderHint: "Empty: the whole bucket.",
    folderIsPublic: "This folder is public",
    isPublicNow: (files: string) => `Anybody can read ${files}, without a key.`,
    liftsBlock:
      "This bucket blocks public policies. That block will be lifted; its block of public ACLs stays as it is.",
    madePrivate: "The folder’s public access was removed",
    makeFolderPublic: "Make a folder public",
    makePrivate: "Make private",
    makePublic: "Make public",
    oldPolicy:
      'The name of this folder has *, ? or $. To write that, the policy of the bucket needs "Version": "2012-10-17". Set it under Policy in the settings first.',
    parentPublic: (files: string) => `This folder is public in any case, as long as ${files} are.`,
    privateMeans: (files: string) =>
      `Public links to ${files} will stop working, unless other parts of the policy allow them. Copies that others have made stay with them.`,
    publicLimits:
      "That includes subfolders, and files that are added later. It lets nobody list, change or delete files, or read old versions.",
    publicUrl: "Public URL",
    publicUrlHint:
      "Add the name of a file to it. Files that are encrypted with a named key still need a key.",
    urlGuessed: "The host is a guess: the node has no -public-url.",
    wakesOthers: "The block has held back more of the policy. This becomes public, too:",

    // Applications
    appKeyTitle: "The key for the application",
    appMay: "What it may do",
    appName: "Name of the application",
    appNameHint: "It gets a user with this name, who can do nothing else.",
    appOwnKey:
      "The application gets a new key of yours, limited to what you choose here. It can never do more than you.",
    createKey: "Create key",
    giveAccess: "Give an application access",
    givenRead: (files: string) => `It may list and read ${files}.`,
    givenReadWrite: (files: string) => `It may list, read, write and delete ${files}.`,
    givenWrite: (files: string) => `It may write ${files}, but not read them.`,
    keyEnds: (time: string) => `This key stops working on ${time}.`,
    keyEndsWithSession: (time: string) =>
      `This key stops working when you sign out, and on ${time} at the latest. For a key that lasts, ask an administrator.`,
    noWayToKey: "You can make neither a user nor a limited key",
    readOnly: "Read only",
    readOnlyHint: "List and download files.",
    readWrite: "Read and write",
    readWriteHint: "Also delete files, but not their old versions. Backup tools need this.",
    userDenied:
      "You may not make such a user. Choose “Create key” again to get a limited key of your own instead.",
    userNameRule: "Use up to 64 letters, digits and . _ @ + -, and begin with a letter or a digit.",
    userStays: (reason: string, user: string) =>
      `${reason}\nThe user ${user} was made, and could not be removed again. Nobody has a key for it. Delete it under Access.`,
    userTaken: "A user with this name exists already.",
    whereToRevoke: "You can revoke this under Access in the settings of the bucket.",
    writeOnly: "Upload only",
    writeOnlyHint: "Add and replace files, but not list, read or delete them.",

    // The settings of a bucket
    settings: "Settings",
  },

  // Health, nodes and encryption.
  operator: {
    encryption: "Encryption",
    health: "Health",
    nodes: "Nodes",
  },

  // Users, groups, policies, roles, providers, and one's own keys.
  access: {
    myKeys: "My keys",
    title: "Access",

    // A new key pair, and the settings for tools.
    accessKey: "Access key",
    command: "Command",
    connect: "Connect a tool",
    done: "Done",
    guessedUrl: (url: string) =>
      `The address ${url} is a guess. If your tool reaches Hamster at another one, use that. An operator sets it with “serve -public-url”.`,
    hideSecret: "Hide the secret",
    loopbackUrl: (url: string) =>
      `The address ${url} works only on the machine where Hamster runs. Elsewhere, use the address by which you reach that machine. An operator sets it with “serve -public-url”.`,
    noUrl:
      "This node serves no S3. Put the address of another node in place of S3-ADDRESS. An operator sets it with “serve -public-url”.",
    secretKey: "Secret key",
    sessionToken: "Session token",
    showSecret: "Show the secret",
    tool: "Tool",
    toolSettings: "Settings",
    tools: {
      aws: {
        name: "AWS CLI",
        where: "Add this to the file ~/.aws/config:",
        then: "Then try it:",
        note: "Older releases of the CLI ignore endpoint_url and go to Amazon. Give them --endpoint-url in each command.",
      },
      environment: {
        name: "Environment",
        where: "Run this in a shell. The AWS CLI and most SDKs read these variables:",
        then: "Then try it:",
        note: "Older programs ignore AWS_ENDPOINT_URL and go to Amazon. Give them the address in their own settings.",
      },
      rclone: {
        name: "rclone",
        where: "Add this to the file that “rclone config file” names:",
        then: "Then try it:",
        note: "With no_check_bucket, rclone works without the right to create buckets, and creates none.",
      },
      restic: {
        name: "restic",
        where: "Run this in a shell:",
        then: "Then create the repository, once. restic asks you for a password that encrypts it:",
        note: "restic must read, write and delete. Older releases need a key for the whole bucket to create a repository.",
      },
    },
  },
};
