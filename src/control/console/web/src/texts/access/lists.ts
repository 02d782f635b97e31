// The titles, and what all screens of access share.

export const lists = {
  myKeys: "My keys",
  title: "Access",

  // Lists, questions and errors.
  andMore: (more: string) => `${more} more`,
  badName: "Use only the letters A to Z, digits and + = , . @ _ -",
  create: "Create",
  endsMySession: "You are signed in with this. Your session ends at once.",
  leftOver: (name: string, why: string) =>
    `“${name}” was created but is not complete, and could not be deleted again: ${why}`,
  noMatch: "Nothing matches",
  noRights: "You may not manage access",
  noRightsHint:
    "An administrator can allow it: with the policy auditor you can look, and with IAMFullAccess you can change users, groups and roles.",
  notChanged: "The change has failed",
  notThere: (name: string) => `“${name}” does not exist. It may have been deleted.`,
  nothingToChoose: "There is nothing to choose from.",
  ownRights:
    "Your own session has its rights from this. You may lose them at once, and be unable to undo it.",
  save: "Save",
  search: "Search",
  searchForMore: (more: string) => `Search to find ${more} more.`,
  showMore: "Show more",
  shownOf: (shown: string, all: string) => `${shown} of ${all}`,
  typeInstead: "The list could not be loaded. Type the whole name instead",
};
