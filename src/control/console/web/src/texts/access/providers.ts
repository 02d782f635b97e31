// Providers and single sign-on.

export const providers = {
  addForPrograms: "Add one for programs",
  addProvider: "Add a provider",
  addRoles: "Add roles",
  addRolesAbout: "A role must also trust this provider.",
  approve: "Approve",
  approveBody: (url: string) =>
    `Nodes will send requests to ${url}, and believe what it says about people and programs. Approve it only if you know this address.`,
  approveTitle: "Approve this provider?",
  audienceList: "Audiences",
  audiencesHint: "The client IDs that tokens may be made for, one on each line.",
  withoutRole: "Without a role",
  policiesByClaim: (audience: string, claim: string) =>
    `A token for ${audience} gets the policies that its claim ${claim} names.`,
  policiesForAll: (audience: string, policies: string) =>
    `Every token for ${audience} gets ${policies}.`,
  buttonHint: "People see “Sign in with” and this name.",
  buttonLabel: "Name on the button",
  change: "Change",
  changeSignOn: "Change single sign-on",
  clientId: "Client ID",
  clientSecret: "Client secret",
  deleteProviderBody:
    "All sessions, temporary keys and links that came from this provider end at once. Adding it again does not bring them back. Its roles stay.",
  dropSecret: "Forget the stored secret: the client has none",
  earlier: "Try it earlier",
  giveKeys: "I give its public keys myself",
  giveKeysHint: "You must then give them again whenever the provider changes them.",
  guideAbout:
    "Your team signs in with the accounts that they have. They need no user and no key here.",
  issuer: "Issuer URL",
  issuerHint:
    "Letter for letter as the provider names it, also a slash at the end. For example https://login.example.com/realms/staff",
  keySet: "Public keys, as a JWK set",
  keysFetched: "Nodes fetch them",
  keysGiven: "Given by hand",
  keysKept: "Leave it empty to keep those that are stored.",
  later: "Try it later",
  noProviders: "No providers yet",
  noProvidersHint:
    "With single sign-on, your team uses the accounts that they have. Programs such as CI jobs can use their tokens in place of keys.",
  notApproved: "Not approved",
  notSetUp: "Single sign-on was not set up",
  off: "Off",
  offeredRoles: "Roles for signing in",
  offeredRolesAbout:
    "A person gets the first role in this list that trusts them. Put the role with the most rights first.",
  providerThere: "This provider is in the list already. Change it on its page.",
  providersAbout: "OpenID Connect services whose people and programs can take a role.",
  providersFailed: "The providers could not be listed",
  publicKeys: "Public keys",
  redirectUri: "Redirect URI",
  reordered: "The order is changed",
  roleGone: "Nobody: there is no such role",
  roleName: "Name of the role",
  savingApproves:
    "Somebody else has added this provider. When you save, you approve it: nodes then send requests to its URL.",
  scopes: "Scopes",
  scopesHint: "Authelia and others send groups only if you add the scope groups.",
  secretHint: "It is stored encrypted, and never shown again.",
  secretKept: "Leave it empty to keep the one that is stored.",
  setUpSignOn: "Set up single sign-on",
  signOn: "Single sign-on",
  signOnHidden:
    "To see and change its single sign-on, you need admin:ListProviders and admin:PutProvider.",
  signOnOff: "Off. People cannot sign in to the console through this provider.",
  signOnThere: "This provider signs people in already. Change its settings and roles on its page.",
  step1: "1. Create a client at your provider",
  step1About:
    "Any OpenID Connect provider will do. Choose the authorization code flow, and register this redirect URI. If people open the console at other addresses too, register each of them.",
  step2: "2. Tell Hamster about it",
  step2About: "All nodes must reach the provider.",
  step3: "3. Say who may sign in, and what they may do",
  step3About: "This becomes a role. You can add roles for other people later.",
  stored: "Stored",
  switchOff: "Switch off",
  switchOffBody:
    "Nobody can sign in through this provider any more, and its client secret is forgotten. The roles stay, and sessions that have begun go on.",
  switchOffTitle: "Switch off single sign-on?",
  switchOn: "Switch on single sign-on",
  test: "Test the connection",
  testFailed: "People cannot sign in through this provider",
  testPassed: "This node reaches the provider",
  testPassedHint:
    "To try the client and the roles too, open the console in a private window and sign in there.",
  tokens: "Tokens of programs",
  tokensAbout:
    "A program gives a token of this provider, and gets a temporary key of a role that trusts it.",
  unofferBody:
    "People get the next role that trusts them, or are refused. The role stays, and sessions that have begun go on.",
  unofferTitle: (role: string) => `Stop signing in with “${role}”?`,
  unreachable: "If the nodes cannot reach the provider",
  waitsForRoot: "It is not in use until root approves it",
  waitsForRootHint:
    "Nodes send requests to a provider, and only root may choose such an address. Root can approve it on this page.",
  wellKnown: "Leave out the part from /.well-known on.",
};
