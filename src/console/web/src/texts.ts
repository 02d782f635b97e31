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
