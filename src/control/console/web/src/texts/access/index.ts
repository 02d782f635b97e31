// Users, groups, policies, roles, providers, and one's own keys.
import { choices } from "./choices";
import { keys } from "./keys";
import { lists } from "./lists";
import { newPair } from "./new_pair";
import { policies } from "./policies";
import { providers } from "./providers";
import { roles } from "./roles";
import { settings } from "./settings";
import { users } from "./users";

export const access = {
  ...lists,
  ...keys,
  ...users,
  ...policies,
  ...roles,
  ...providers,
  ...settings,
  ...choices,
  ...newPair,
};
