// Links to a file.

export const share = {
  asDownload: "Always download",
  asDownloadHint: "Otherwise the browser shows the file, if it can.",
  copyLink: "Copy link",
  createLink: "Create link",
  link: "Link",
  linkEnds: (time: string) => `The link works until ${time}.`,
  linkEndsEarlier:
    "It ends earlier if the key, user or role that you signed in with is removed, disabled, or may no longer read the file. Signing out does not end it.",
  linkIsShortened:
    "That is sooner than you asked, because the key that you signed in with ends then.",
  shareHint:
    "Anybody with the link can read this file without signing in, also after it has changed.",
  shareTitle: (name: string) => `Share “${name}”`,
  shareVersionHint: "Anybody with the link can read this version of the file without signing in.",
  validFor: "Valid for",
};
