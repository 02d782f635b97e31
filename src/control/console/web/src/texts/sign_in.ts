// Signing in.

export const signIn = {
  accessKey: "Access key",
  besideS3:
    "This address also serves S3, so a web page in a bucket could take over your session. The operator must give the console a host name of its own.",
  ended: "Your session has ended. Sign in again to continue where you were.",
  noCookie:
    "The key is right, but the session's cookie did not come back. Allow cookies for this site.",
  noOffers: "Single sign-on could not be looked up",
  noTab:
    "The browser has blocked the tab for the provider. Allow pop-ups for this site. Or load the page again: then what you have typed is lost.",
  or: "or",
  secretKey: "Secret key",
  sessionToken: "Session token",
  signOn: (provider: string) => `Sign in with ${provider}`,
  signOnFailed: "Single sign-on has failed",
  submit: "Sign in",
  temporary: "I have a temporary key",
  title: "Sign in to Hamster",
  whichKey: "Use the same key pair as in your S3 tools. The browser does not keep the secret key.",
};
