// Roles.

export const roles = {
  arn: "ARN",
  assume: "These users get a temporary key with",
  claim: "Claim",
  claimHint:
    "Such as sub or roles. Keycloak’s roles are realm_access.roles and resource_access.CLIENT.roles. Use only a claim that people cannot set themselves.",
  createRole: "Create a role",
  deleteOwnRoleBody:
    "Its policies are taken away first. As they are your own, you will probably be unable to finish, and the role stays without rights. It is better to ask another administrator.",
  deleteRoleBody:
    "Its policies are detached and its inline policies deleted. All sessions, temporary keys and links of the role end at once. This cannot be undone.",
  description: "Description",
  editRoleAbout: "Sessions that have begun go on until their end.",
  everybodyAnyway: "Approve it anyway",
  everybodyTitle: "Give a role to everybody at this provider?",
  everybodyWarning:
    "Everybody with an account at this provider gets the role. At a public provider, that is everybody in the world.",
  longestSession: "Longest session",
  noRoles: "No roles yet",
  noRolesHint:
    "You need roles for single sign-on, and for programs that should have no lasting key.",
  noValue: "Give at least one.",
  notOffered: "Not used. Add the role on the page of its provider to let people sign in with it.",
  offerRole: "Use it for signing in to this console",
  offerRoleHint:
    "It is tried after the provider's other roles. You can change the order on the provider's page.",
  ownTrust: "Whom its trust policy names",
  ownTrustWarning:
    "You are signed in with this role. If it no longer trusts you, you cannot sign in with it again.",
  provider: "Provider",
  rolesAbout: "A role has policies but no keys. People and programs take it for some hours.",
  rolesFailed: "The roles could not be listed",
  sessionHint: "After this time people sign in again, and temporary keys end.",
  takers: "Who may take it",
  trustPolicy: "Trust policy",
  trusted: "Trusts",
  trustsAll: (provider: string) => `Everybody who can sign in at ${provider}`,
  trustsClaim: (provider: string, claim: string, values: string) =>
    `People of ${provider}, by ${claim}: ${values}`,
  trustsUsers: (users: string) => `Users: ${users}`,
  whichPeople: "Which people?",
  whoMayTake: "Who may take this role?",
};
