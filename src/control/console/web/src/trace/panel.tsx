// One request: why it was refused, and the way to the user and the policy.
import { iamRights, mayRead } from "../access/rights";
import { go, links, withQuery } from "../router";
import { t } from "../texts";
import {
  type Fact,
  Facts,
  LinkButton,
  Name,
  Notice,
  Section,
  SidePanel,
  formatBytes,
  formatTime,
  visible,
} from "../ui";
import type { Traced } from "./watch";

type Way = [label: string, href: string];

function waysFrom(row: Traced): Way[] {
  const { user, role } = row;
  const ways: Way[] = [];
  const [policy = "", holder] = row.policy.split(" of ");
  if (policy && !holder && mayRead("admin:ListPolicies"))
    ways.push([t.trace.openPolicy(policy), links.access("policies", policy)]);
  // An inline policy is on the page of who holds it.
  if (holder && holder !== (role || user) && mayRead("admin:ListGroups"))
    ways.push([t.trace.openGroup(holder), links.access("groups", holder)]);
  // Of a copy it may be the source.
  const bucket = /^arn:aws:s3:::([^/*]+)/.exec(row.resource)?.[1];
  if (bucket && row.action !== "s3:CreateBucket" && ["bucket", ""].includes(row.policy_kind))
    ways.push([t.trace.openBucketPolicy, links.bucketSettings(bucket, "policy")]);
  const trusting = row.policy_kind === "trust" ? row.resource.split("/").at(-1) : undefined;
  for (const name of new Set([trusting, role])) {
    if (name && iamRights().readsRoles)
      ways.push([t.trace.openRole(name), links.access("roles", name)]);
  }
  // Who comes from a provider is PROVIDER:SUBJECT, and has no page.
  const hasPage = user && row.access_key && user !== "root" && !user.includes(":");
  if (hasPage && mayRead("admin:ListUsers"))
    ways.push([t.trace.openUser(user), links.access("users", user)]);
  return ways;
}

export function whoOf({ user, role, is_verified: isVerified }: Traced): string {
  const name = role ? t.trace.inRole(user, role).trim() : user;
  if (!name) return t.trace.nobody;
  return isVerified ? name : t.trace.unproven(name);
}

function factsOf(row: Traced): (Fact | false)[] {
  const text = (title: string, value: string): Fact | false =>
    value !== "" && [title, <Name wrap text={value} />];
  return [
    text(t.trace.action, row.action),
    text(t.trace.resource, row.action.startsWith("admin:") ? "" : row.resource),
    text(t.audit.user, whoOf(row)),
    text(t.audit.accessKey, row.access_key),
    text(t.audit.bucket, row.bucket),
    text(t.audit.path, row.key),
    text(t.audit.version, row.version_id),
    text(t.trace.source, row.source),
    text(t.audit.subject, row.target),
    text(t.audit.when, formatTime(row.time, "second")),
    text(t.trace.duration, t.trace.milliseconds(row.duration_us / 1000)),
    text(t.trace.received, formatBytes(row.received_bytes)),
    text(t.trace.sent, formatBytes(row.sent_bytes)),
    text(t.audit.client, row.client),
    text(t.trace.node, row.node),
    text(t.audit.via, row.via),
    text(t.audit.requestId, row.request_id),
  ];
}

export function RequestPanel({ row }: { row: Traced }) {
  const tone = row.status >= 400 ? "danger" : row.reason ? "warning" : "ok";
  return (
    <SidePanel title={visible(row.operation)} onClose={() => go(withQuery({ request: undefined }))}>
      <Notice tone={tone} title={`${row.status} ${row.error}`}>
        {row.reason && <Name wrap text={row.reason} />}
      </Notice>
      <div class="row">
        {waysFrom(row).map(([label, href]) => (
          <LinkButton small key={href} class="trace-way" href={href}>
            <Name text={label} />
          </LinkButton>
        ))}
      </div>
      <Section>
        <Facts facts={factsOf(row)} />
      </Section>
    </SidePanel>
  );
}
