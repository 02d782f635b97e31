// Users, groups, policies, roles, providers, and one's own keys.
import "./access.css";

import { t } from "../texts";
import { NotFound, Page } from "../ui";

export { ClientSettings } from "./client_settings";
export { NewPair, NewPairDialog } from "./new_pair";

export function Access({ path }: { path: readonly string[] }) {
  return path.length > 0 ? <NotFound /> : <Page title={t.access.title} />;
}

export function MyKeys({ path }: { path: readonly string[] }) {
  return path.length > 0 ? <NotFound /> : <Page title={t.access.myKeys} />;
}
