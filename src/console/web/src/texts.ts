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

  // Uploads, previews, links, and jobs that copy, move, delete or restore.
  transfer: {
    title: "Transfers",

    // Words that several of its parts use.
    amount: (files: number, folders: number) =>
      files === 0 && folders > 0
        ? count(folders, "folder", "folders")
        : count(files, "file", "files"),
    moreThan: (amount: string) => `more than ${amount}`,
    notCounted: "The files could not be counted",
    oldContent: {
      enabled: "The old content is kept as an earlier version.",
      never: "The old content is lost for good: this bucket keeps no versions.",
      suspended:
        "Versioning is suspended. Content that was written while it was off is lost for good.",
      unknown: "The old content is lost for good, unless this bucket keeps versions.",
    },
    quoted: (name: string) => `“${name}”`,
    things: (files: number, folders: number) =>
      [
        folders > 0 && count(folders, "folder", "folders"),
        files > 0 && count(files, "file", "files"),
      ]
        .filter(Boolean)
        .join(" and "),
    withSize: (amount: string, size: string) => `${amount} (${size})`,

    // What each kind of job calls itself.
    copyWords: {
      doing: (what: string) => `Copying ${what}`,
      did: (what: string) => `Copied ${what}`,
      failed: (what: string) => `${what} could not be copied`,
    },
    deleteBucketWords: (bucket: string) => ({
      doing: () => `Deleting the bucket ${bucket}`,
      did: () => `Deleted the bucket ${bucket}`,
      failed: (what: string) => `The bucket stays: ${what} could not be deleted`,
    }),
    deleteWords: {
      doing: (what: string) => `Deleting ${what}`,
      did: (what: string) => `Deleted ${what}`,
      failed: (what: string) => `${what} could not be deleted`,
    },
    emptyWords: (bucket: string) => ({
      doing: () => `Emptying the bucket ${bucket}`,
      did: () => `Emptied the bucket ${bucket}`,
      failed: (what: string) => `The bucket is not empty: ${what} could not be deleted`,
    }),
    moveWords: {
      doing: (what: string) => `Moving ${what}`,
      did: (what: string) => `Moved ${what}`,
      failed: (what: string) => `${what} could not be moved`,
    },
    renameWords: {
      doing: (what: string) => `Renaming ${what}`,
      did: (what: string) => `Renamed ${what}`,
      failed: (what: string) => `${what} could not be renamed`,
    },
    restoreWords: {
      doing: (what: string) => `Restoring ${what}`,
      did: (what: string) => `Restored ${what}`,
      failed: (what: string) => `${what} could not be restored`,
    },
    undeleteWords: {
      doing: (what: string) => `Undeleting ${what}`,
      did: (what: string) => `Undeleted ${what}`,
      failed: (what: string) => `${what} could not be undeleted`,
    },
    uploadWords: {
      doing: (what: string) => `Uploading ${what}`,
      did: (what: string) => `Uploaded ${what}`,
      failed: (what: string) => `${what} could not be uploaded`,
    },

    // The tray.
    andMore: (more: number) => `And ${count(more, "more", "more")}.`,
    andSkipped: (did: string, skipped: number) =>
      `${did}, skipped ${skipped.toLocaleString(language)}`,
    bytesOf: (bytes: string, total: string) => `${bytes} of ${total}`,
    cancelled: (doing: string) => `Cancelled: ${doing}`,
    cancelling: "Cancelling…",
    copiedOf: (share: string) => `Copying a large file: ${share}`,
    failedSoFar: (failed: number) => count(failed, "has failed", "have failed"),
    failures: "Failures",
    filesOf: (files: number, total: number) =>
      `${files.toLocaleString(language)} of ${count(total, "file", "files")}`,
    firstFailure: (name: string, reason: string) => `${name}: ${reason}`,
    fold: "Hide transfers",
    left: (duration: string) => `${duration} left`,
    needAttention: (jobs: number) => count(jobs, "needs attention", "need attention"),
    news: (complete: number, others: number) =>
      `Transfers that are complete: ${complete}. That have ended early or with failures: ${others}.`,
    pause: "Pause",
    paused: "Paused",
    resume: "Continue",
    running: (jobs: number) => `${jobs} running`,
    showFailures: "Show what failed",
    speed: (bytes: string) => `${bytes}/s`,
    stopped: (doing: string) => `Stopped before the end: ${doing}`,
    undo: "Undo",
    unfold: "Show transfers",
    waiting: (reason: string) => `${reason} This will continue by itself.`,
    wentThrough: (files: number) => `${count(files, "file", "files")} went through.`,

    // Why the work on a file has failed.
    amongSources:
      "Its new place is inside of what you selected. Use another folder as a step between.",
    changed: "Somebody has changed the file meanwhile. Nothing was written.",
    changedSince: "Somebody has changed it meanwhile.",
    clientKey:
      "The file is encrypted with a key that only its client has. Use an S3 tool with that key.",
    copiedOnly: (reason: string) => `It was copied, but the original stays. ${reason}`,
    damaged:
      "The file has changed during the upload, or was damaged on the way. Nothing was stored.",
    gone: "The file is no longer there.",
    keepsBreaking:
      "The connection breaks each time, although Hamster answers. A proxy may limit the size or the time of requests.",
    locked: "It is locked by a retention or a legal hold.",
    notThereThen: "The file did not exist at that time.",
    nothingToUndelete: "It is not deleted, or no version of it is left.",
    proxyLimit: (megabytes: number) =>
      `A proxy in front of Hamster refuses requests of this size. Its operator must allow ${megabytes} MB; in nginx: client_max_body_size ${megabytes}m;`,
    tooLong: "The name is too long: with its folders it may have 1,024 bytes.",
    unreadable: "It cannot be read, or has changed since you chose it. Choose it again.",
    uploadLost:
      "The upload was discarded, or somebody else has written this file meanwhile. To try again starts it anew.",

    // Uploads.
    chooseFile: "Choose the file",
    chooseThis: (name: string) => `Choose “${name}” to continue its upload.`,
    discard: "Discard",
    dropHere: "Drop to upload to",
    existsIn: (folder: string) => `A file with this name is already in ${folder}`,
    fileThere: (size: string, time: string) => `It has ${size} and was written on ${time}.`,
    forAll: "Do this for all",
    gathering: (files: number) => `Looking for files: ${files.toLocaleString(language)}`,
    notDiscarded: "The upload could not be discarded",
    otherFile: "This is another file",
    reading: (name: string, share: string) => `Checking “${name}”: ${share}`,
    replace: "Replace",
    replaceTitle: (name: string) => `Replace “${name}”?`,
    skip: "Skip",
    unfinished: (what: string) => `Unfinished upload: ${what}`,
    unfinishedBatch: "Some files may be missing. Upload the same again, and skip those that exist.",
    unfinishedFile: (sent: string, size: string) =>
      `${sent} of ${size} have arrived. Choose or drop the same file again to send the rest.`,

    // Copy, move and rename.
    bucketsNotListed: "The other buckets could not be listed",
    copy: "Copy",
    copyHint: "Copies keep their metadata, tags and encryption.",
    copyTitle: (what: string) => `Copy ${what}`,
    foldersNotListed: "The folders could not be listed",
    intoItself: "A folder cannot go into itself.",
    moreFolders: "There may be more folders. Type the path to reach them.",
    move: "Move",
    moveHint: "Each file is copied, and then deleted here. Earlier versions stay here.",
    moveTitle: (what: string) => `Move ${what}`,
    nameOfCopy: "Name of the copy",
    nameOfDots: "Most tools cannot use this name.",
    nameWithSlash: "A name cannot have a slash.",
    newName: "New name",
    noFolders: "No folders in here.",
    rename: "Rename",
    renameFolderHint:
      "Each file in it is moved to the new name. Links to them stop working, and earlier versions keep the old name.",
    renameHint: "Links to it stop working, and earlier versions keep the old name.",
    renameTitle: (what: string) => `Rename ${what}`,
    samePlace: "It is there already. Choose another place.",
    subfolders: "Folders in it",
    toBucket: "To bucket",
    toFolder: "To folder",
    toFolderHint: "Choose one below, or type a path. It need not exist yet.",
    topOfBucket: "The top of the bucket",
    up: "One level up",

    // Delete, undelete and restore.
    bypass: "Also if it has a retention in governance mode",
    bypassHint: "Nobody can bypass compliance mode or a legal hold.",
    canUndelete: "This bucket keeps versions, so you can undelete later.",
    delete: "Delete",
    deleteIsFinal: {
      never: "This cannot be undone: this bucket keeps no versions.",
      suspended:
        "Versioning is suspended. Content that was written while it was off is lost for good; only other versions stay.",
      unknown: "This cannot be undone, unless this bucket keeps versions.",
    },
    deleteTitle: (what: string) => `Delete ${what}?`,
    deleteVersion: "Delete for good",
    deleteVersionHint:
      "This cannot be undone. If it is the current version, the one before it takes its place.",
    deleteVersionTitle: (name: string) => `Delete this version of “${name}” for good?`,
    deleteWord: "delete",
    markerRemoved: "Removed the delete marker",
    noneDeleted: "There are no deleted files in here that could come back.",
    nothingThen: "There were no files in here at that time.",
    nothingThere: "There is nothing to delete in here.",
    othersCanUndelete: "This bucket keeps versions, so an administrator can undelete later.",
    removeMarker: "Remove marker",
    removeMarkerHint:
      "No content is lost. If it is the newest entry, the version before it comes back.",
    removeMarkerTitle: (name: string) => `Remove this delete marker of “${name}”?`,
    restore: "Restore",
    restoreKeeps: "Nothing is lost: the present content is kept as an earlier version.",
    restoreNeedsVersioning:
      "Versioning is not on, so restoring could destroy content. Turn it on in the settings of the bucket first.",
    restoreTitle: (what: string) => `Restore ${what}?`,
    restoreVersionTitle: (what: string) => `Restore this version of ${what}?`,
    undelete: "Undelete",
    undeleteTitle: (what: string) => `Undelete ${what}?`,
    versionDeleted: "Deleted the version",
    willDelete: (amount: string) => `This deletes ${amount}.`,
    willRestore: (amount: string, time: string) =>
      `This brings back ${amount} as of ${time}. Files that have not changed since are skipped, and newer files stay.`,
    willRestoreVersion: "A copy of this version becomes the current one.",
    willUndelete: (amount: string) =>
      `This brings back ${amount}: all that were deleted in here, however long ago.`,

    // Previews.
    browserCannotShow: "Your browser cannot show this file. Download it to open it.",
    emptyFile: "This file is empty.",
    enlarge: "Enlarge",
    firstBytes: (size: string) => `The first ${size}`,
    largeFile: "This file is large, so it is loaded only if you ask.",
    lastBytes: (size: string) => `The last ${size}`,
    noPdfViewer: "Your browser cannot show a PDF here. Download it to open it.",
    noPreview: "There is no preview for this kind of file.",
    notPreviewed: "The preview could not be loaded",
    pdfIsInert: "Shown without scripts and outside links.",
    pdfNotUnderstood:
      "This PDF is encrypted, damaged or too complex to be shown safely. Download it to open it.",
    previewOf: (name: string) => `Preview of ${name}`,
    showEnd: "Show the end",
    showPreview: "Show preview",
    showStart: "Show the start",
    tooLargeToShow: "This file is too large for a preview. Download it to open it.",

    // Links.
    asDownload: "Always download",
    asDownloadHint: "Otherwise the browser shows the file, if it can.",
    createLink: "Create link",
    link: "Link",
    linkEnds: (time: string) => `The link works until ${time}.`,
    linkEndsEarlier:
      "It ends earlier if the key, user or role that you signed in with is removed, disabled, or may no longer read the file. Signing out does not end it.",
    linkIsGuessed:
      "Hamster has guessed the host of this link, so others may not reach it. Its operator can set the right one with “serve -public-url”.",
    linkIsLocal:
      "This link works only on the machine on which Hamster runs. Its operator can set a public address with “serve -public-url”.",
    linkIsShortened:
      "That is sooner than you asked, because the key that you signed in with ends then.",
    shareHint:
      "Anybody with the link can read this file without signing in, also after it has changed.",
    shareTitle: (name: string) => `Share “${name}”`,
    shareVersionHint: "Anybody with the link can read this version of the file without signing in.",
    validFor: "Valid for",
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
