// The settings of a bucket, in tabs. A user sees the tabs and settings that they may read.
import type { ComponentChildren } from "preact";
import { useCallback, useState } from "preact/hooks";

import { call, may } from "../api";
import { ReadsSetting } from "../feed";
import { BucketReplication, showsReplication } from "../replication";
import { links } from "../router";
import { t } from "../texts";
import {
  Badge,
  Empty,
  Loaded,
  NotFound,
  Page,
  Settings,
  Tabs,
  formatTime,
  useLoad,
  visible,
} from "../ui";
import { Applications } from "./application_list";
import { BucketPolicy } from "./bucket_policy";
import { Cors } from "./cors";
import { EncryptionSetting } from "./encryption";
import { General } from "./general";
import { Lifecycle } from "./lifecycle";
import { LockSettings } from "./lock";
import { Notifications } from "./notifications";
import { ProtectionSetting } from "./protection";
import { PublicAccess } from "./public_access";
import type { Scope } from "./scope";
import { Uploads } from "./uploads";
import { VersioningSetting } from "./versioning";
import { Website } from "./website";

function seesProtection(info: Scope["info"]): boolean {
  return info.may.versioning.read || !!info.is_protected || may("admin:GetProtection");
}

function Safeguards({ scope }: { scope: Scope }) {
  const { versioning, lock, encryption } = scope.info.may;
  return (
    <Settings>
      {seesProtection(scope.info) && <ProtectionSetting scope={scope} />}
      {versioning.read && <VersioningSetting scope={scope} />}
      {lock.read && <LockSettings scope={scope} />}
      {encryption.read && <EncryptionSetting scope={scope} />}
      {may("admin:SetAuditReads") && <ReadsSetting bucket={scope.bucket} />}
    </Settings>
  );
}

function Access({ scope }: { scope: Scope }) {
  return (
    <div class="stack owner-sections">
      {usesFiles(scope.info) && <Applications scope={scope} />}
      {scope.info.may.policy.read && <PublicAccess scope={scope} />}
    </div>
  );
}

function usesFiles({ may: rights, prefixes }: Scope["info"]): boolean {
  return rights.read || rights.write || prefixes.length > 0;
}

interface View {
  /** In the URL. */
  name: string;
  /** Without one, it lies below the first tab. */
  label?: string;
  isAllowed: (info: Scope["info"]) => boolean;
  Screen: (props: { scope: Scope }) => ComponentChildren;
}

const VIEWS: View[] = [
  {
    name: "",
    label: t.owner.general,
    Screen: General,
    isAllowed: (info) =>
      !!info.usage ||
      info.may.tags.read ||
      info.may.list_uploads ||
      info.may.delete_bucket ||
      may("admin:ListUsage", "admin:GetCompression", "admin:ListBuckets"),
  },
  { name: "uploads", Screen: Uploads, isAllowed: (info) => info.may.list_uploads },
  {
    name: "protection",
    label: t.owner.safeguards,
    Screen: Safeguards,
    isAllowed: (info) =>
      seesProtection(info) ||
      info.may.lock.read ||
      info.may.encryption.read ||
      may("admin:SetAuditReads"),
  },
  {
    name: "lifecycle",
    label: t.owner.lifecycle,
    Screen: Lifecycle,
    isAllowed: (info) => info.may.lifecycle.read,
  },
  {
    name: "access",
    label: t.owner.access,
    Screen: Access,
    isAllowed: (info) => usesFiles(info) || info.may.policy.read,
  },
  {
    name: "policy",
    label: t.owner.policy,
    Screen: BucketPolicy,
    isAllowed: (info) => info.may.policy.read,
  },
  {
    name: "website",
    label: t.website.title,
    Screen: Website,
    isAllowed: (info) => may("admin:Publish") && info.may.policy.read,
  },
  { name: "cors", label: t.owner.cors, Screen: Cors, isAllowed: (info) => info.may.cors.read },
  {
    name: "notifications",
    label: t.events.title,
    Screen: Notifications,
    isAllowed: (info) => info.may.notifications.read,
  },
  {
    name: "replication",
    label: t.frame.replication,
    Screen: BucketReplication,
    isAllowed: (info) => showsReplication(info),
  },
];

function Views({ scope, view }: { scope: Scope; view: View }) {
  const current = view.label === undefined ? "" : view.name;
  const tabs = VIEWS.filter((one) => one.isAllowed(scope.info)).map(
    ({ name, label }) =>
      label !== undefined && {
        label,
        href: links.bucketSettings(scope.bucket, ...(name ? [name] : [])),
        current: name === current,
      },
  );
  return (
    <>
      {tabs.length > 0 && (
        <div class="owner-tabs">
          <Tabs label={t.owner.settings} tabs={tabs} />
        </div>
      )}
      {view.isAllowed(scope.info) ? (
        <view.Screen scope={scope} />
      ) : (
        <Empty icon="lock" title={t.owner.notYours}>
          {t.errors.denied}
        </Empty>
      )}
    </>
  );
}

export function BucketSettings({ bucket, path }: { bucket: string; path: readonly string[] }) {
  const [round, setRound] = useState(0);
  const changed = useCallback(() => setRound((before) => before + 1), []);
  const view = VIEWS.find(({ name }) => name === path.join("/"));
  const load = useLoad((signal) => call("bucket", { bucket }, signal), [bucket], {
    refresh: `${round} ${path.join()}`,
  });
  if (!view) return <NotFound />;
  const { owner, created_ms, is_public } = load.data ?? {};
  const origin = [
    owner && t.owner.ownedBy(visible(owner)),
    created_ms && t.owner.createdOn(formatTime(created_ms, "day")),
  ];
  return (
    <Page
      narrow
      title={t.owner.settings}
      description={origin.filter(Boolean).join(" · ")}
      crumbs={[
        { label: t.frame.buckets, href: links.buckets() },
        { label: bucket, href: links.bucket(bucket) },
      ]}
      badges={
        is_public && (
          <Badge tone="warning" icon="globe">
            {t.browse.isPublic}
          </Badge>
        )
      }
    >
      <Loaded load={load}>
        {(info) => <Views scope={{ bucket, info, round, changed }} view={view} />}
      </Loaded>
    </Page>
  );
}
