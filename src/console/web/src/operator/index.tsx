// Health, nodes and encryption.
import "./operator.css";

import { t } from "../texts";
import { NotFound, Page } from "../ui";

export function Health({ path }: { path: readonly string[] }) {
  return path.length > 0 ? <NotFound /> : <Page title={t.operator.health} />;
}

export function Nodes({ path }: { path: readonly string[] }) {
  return path.length > 0 ? <NotFound /> : <Page title={t.operator.nodes} />;
}

export function Encryption({ path }: { path: readonly string[] }) {
  return path.length > 0 ? <NotFound /> : <Page title={t.operator.encryption} />;
}
