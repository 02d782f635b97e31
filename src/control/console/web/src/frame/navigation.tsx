// The entries of the menu, and the screens behind them. An entry is hidden from who may not use it.
import type { AdminAction } from "api-types";
import type { ComponentChildren } from "preact";

import { Access, MyKeys, isAccessInMenu } from "../access";
import { Alerts } from "../alerts";
import { may } from "../api";
import { Backups } from "../backups";
import { Browser, BucketList } from "../browse";
import { Audit, Webhooks, isAuditInMenu } from "../feed";
import { Imports } from "../importing";
import { Encryption, Health, Nodes } from "../operator";
import { BucketSettings } from "../owner";
import { Replication } from "../replication";
import { Sites } from "../sites";
import { t } from "../texts";
import { Trace } from "../trace";
import { type IconName, NotFound } from "../ui";

interface NavigationEntry {
  /** The first segment of its URLs. */
  name: string;
  label: string;
  icon: IconName;
  /** The user needs one of these. */
  needs?: AdminAction[];
  /** In place of `needs`. */
  isShown?: () => boolean;
  /** Gets the segments after the first. */
  screen: (path: readonly string[]) => ComponentChildren;
}

function bucketScreen([bucket, part, ...rest]: readonly string[]) {
  if (bucket === undefined) return <BucketList />;
  if (part === undefined) return <Browser key={bucket} bucket={bucket} />;
  if (part === "settings") return <BucketSettings key={bucket} bucket={bucket} path={rest} />;
  return <NotFound />;
}

/** The first one that a user may use is where they begin. */
export const NAVIGATION: NavigationEntry[] = [
  {
    name: "health",
    label: t.frame.health,
    icon: "health",
    needs: ["admin:GetStatus"],
    screen: (path) => <Health path={path} />,
  },
  { name: "buckets", label: t.frame.buckets, icon: "bucket", screen: bucketScreen },
  {
    name: "nodes",
    label: t.frame.nodes,
    icon: "server",
    needs: ["admin:GetStatus"],
    screen: (path) => <Nodes path={path} />,
  },
  {
    name: "access",
    label: t.frame.access,
    icon: "group",
    isShown: isAccessInMenu,
    screen: (path) => <Access path={path} />,
  },
  {
    name: "encryption",
    label: t.frame.encryption,
    icon: "lock",
    needs: ["admin:ListMasterKeys"],
    screen: (path) => <Encryption path={path} />,
  },
  {
    name: "requests",
    label: t.frame.requests,
    icon: "eye",
    needs: ["admin:TraceRequests"],
    screen: (path) => (path.length > 0 ? <NotFound /> : <Trace />),
  },
  {
    name: "audit",
    label: t.frame.audit,
    icon: "text",
    isShown: isAuditInMenu,
    screen: (path) => <Audit path={path} />,
  },
  {
    name: "alerts",
    label: t.frame.alerts,
    icon: "bell",
    needs: ["admin:ListAlerts"],
    screen: (path) => (path.length > 0 ? <NotFound /> : <Alerts />),
  },
  {
    name: "webhooks",
    label: t.frame.webhooks,
    icon: "send",
    needs: ["admin:ListWebhooks"],
    screen: (path) => <Webhooks path={path} />,
  },
  {
    name: "import",
    label: t.frame.import,
    icon: "download",
    needs: ["admin:GetImport", "admin:ImportUsers"],
    screen: (path) => <Imports path={path} />,
  },
  {
    name: "backups",
    label: t.frame.backups,
    icon: "archive",
    needs: ["admin:ListBackups"],
    screen: (path) => <Backups path={path} />,
  },
  {
    name: "replication",
    label: t.frame.replication,
    icon: "copy",
    needs: ["admin:GetReplication", "admin:ListRemotes"],
    screen: (path) => <Replication path={path} />,
  },
  {
    name: "sites",
    label: t.frame.sites,
    icon: "globe",
    needs: ["admin:GetSite"],
    screen: (path) => <Sites path={path} />,
  },
  { name: "keys", label: t.frame.myKeys, icon: "key", screen: (path) => <MyKeys path={path} /> },
];

export function navigationOfUser(): NavigationEntry[] {
  return NAVIGATION.filter((entry) => entry.isShown?.() ?? (!entry.needs || may(...entry.needs)));
}
