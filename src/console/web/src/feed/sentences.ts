// A record as a sentence: who did what. Users' text stands in quotes. A kind or an operation that
// this release does not know is named as it is. Pure.
import { t } from "../texts";
import { formatTime, visible } from "../ui";
import type { FeedRecord } from "./question";

/** No text can end its quotes, and go on as a part of the sentence. */
const quoted = (text = "") => t.audit.quoted(visible(text).replace(/[“”]/g, "\\$&"));

/** What the request asked for. A text that was cut off is no JSON any more. */
function detailsOf({ details = "" }: FeedRecord): Partial<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(details) as object) };
  } catch {
    return {};
  }
}

/** The first of these that the request has named. */
function asked(record: FeedRecord, ...names: string[]): string | undefined {
  const details = detailsOf(record);
  return names
    .map((name) => details[name])
    .find((value): value is string => typeof value === "string" && value !== "");
}

function personOf(record: FeedRecord): string {
  if (!record.user) return record.client ? t.audit.byStranger : t.audit.byShell;
  const person = asked(record, "person");
  const user = visible(record.user);
  if (record.via === "socket") return t.audit.byShellAs(user);
  return person ? t.audit.byRole(visible(person), user) : user;
}

function actorOf(record: FeedRecord): string {
  switch (record.cause) {
    case "cluster":
      return t.audit.byCluster;
    case "lifecycle":
      return record.subject ? t.audit.byRule(quoted(record.subject)) : t.audit.bySomeRule;
    case "export":
      return t.audit.byExport;
    case "import":
      return t.audit.byImport;
    case "replication":
      return t.audit.byReplication(record.user ? personOf(record) : undefined);
    case "restore":
      return record.kind === "restore" ? personOf(record) : t.audit.byRestore(personOf(record));
    default:
      return personOf(record);
  }
}

function deedOfPut(record: FeedRecord, file: string): string {
  const { retention, retain_until: until } = record;
  let deed = record.replaced ? t.audit.overwrote(file) : t.audit.wrote(file);
  if (record.restored_version_id) deed = t.audit.broughtBack(file);
  if (retention && until)
    deed = t.audit.withRetention(deed, formatTime(until), retention.toLowerCase());
  return record.legal_hold === "ON" ? t.audit.withHold(deed) : deed;
}

function deedOnFile(record: FeedRecord, file: string): string | undefined {
  const { retention, retain_until: until } = record;
  const version = record.origin_version ?? record.version_id;
  switch (record.kind) {
    case "object-put":
      return deedOfPut(record, file);
    case "object-deleted":
      return version === "null" ? t.audit.destroyed(file) : t.audit.destroyedVersion(file);
    case "marker-put":
      return record.replaced ? t.audit.markedOver(file) : t.audit.marked(file);
    case "marker-deleted":
      return t.audit.unmarked(file);
    case "object-tags":
      return record.is_removed ? t.audit.untagged(file) : t.audit.tagged(file);
    case "object-acl":
      return t.audit.changedAcl(file);
    case "retention":
      if (!retention || !until) return t.audit.unlocked(file);
      return t.audit.locked(file, formatTime(until), retention.toLowerCase());
    case "legal-hold":
      return record.legal_hold === "ON" ? t.audit.held(file) : t.audit.released(file);
    default:
      return undefined;
  }
}

function deedOnBucket(record: FeedRecord): string | undefined {
  const { subject = "", value = "" } = record;
  const bucket = quoted(record.bucket);
  switch (record.kind) {
    case "bucket-created":
      return t.audit.madeBucket(bucket);
    case "bucket-deleted":
      return t.audit.deletedBucket(bucket);
    case "bucket-setting": {
      if (subject === "versioning")
        return value === "Enabled" ? t.audit.versioned(bucket) : t.audit.unversioned(bucket);
      if (subject === "audit-reads")
        return (record.is_removed ? t.audit.readsOff : t.audit.readsOn)(bucket);
      const setting = t.audit.settings[subject] ?? quoted(subject);
      return (record.is_removed ? t.audit.removedSetting : t.audit.changedSetting)(setting, bucket);
    }
    case "restore": {
      const what = record.key ? t.audit.fileIn(quoted(record.key), bucket) : bucket;
      const time = formatTime(value, "second");
      if (subject === "began") return t.audit.beganRestore(what, time);
      if (record.operation === "StopRestore")
        return t.audit.stoppedRestore(what, time, record.count ?? 0);
      const end = subject === "done" ? t.audit.finishedRestore : t.audit.endedRestore;
      return end(what, time, record.count ?? 0);
    }
    default:
      return undefined;
  }
}

function deedOnAccess(record: FeedRecord): string | undefined {
  const { kind, operation = "", is_removed: isRemoved } = record;
  const name = quoted(record.subject);
  if (kind === "session") return isRemoved ? t.audit.signedOut : t.audit.gotSession(name);
  const sort = t.audit.entities[kind];
  if (sort === undefined) return undefined;
  const owner = kind === "access-key" && record.value;
  const what = owner ? t.audit.keyOf(name, quoted(owner)) : `${sort} ${name}`;
  if (isRemoved) return t.audit.deleted(what);
  const policy = asked(record, "PolicyArn", "PolicyName", "name")?.replace(/^arn:.*\//, "");
  if (policy && /^(Attach\w*|Put(User|Group|Role))Policy$/.test(operation))
    return t.audit.attached(quoted(policy), what);
  if (policy && /^(Detach\w*|Delete(User|Group|Role))Policy$/.test(operation))
    return t.audit.detached(quoted(policy), what);
  const group = kind === "user" && asked(record, "GroupName", "group", "name");
  if (group && /^Add\w*ToGroup$/.test(operation)) return t.audit.joined(what, quoted(group));
  if (group && /^Remove\w*FromGroup$/.test(operation)) return t.audit.left(what, quoted(group));
  const status = kind === "access-key" && asked(record, "Status");
  if (operation === "DisableUser" || status === "Inactive") return t.audit.disabled(what);
  if (operation === "EnableUser" || status === "Active") return t.audit.enabled(what);
  const isNew = operation.startsWith("Create") && operation !== "CreatePolicyVersion";
  if (isNew) return t.audit.made(what);
  return /^Put(Policy|Provider)$/.test(operation) ? t.audit.stored(what) : t.audit.changed(what);
}

function deedOnCluster(record: FeedRecord): string {
  const { operation = record.kind, subject, bucket, value = "" } = record;
  if (record.kind === "recovered") return t.audit.recovered(formatTime(value, "second"));
  const about = subject ?? bucket ?? asked(record, "name", "node", "bucket");
  const known = t.audit.operations[operation];
  if (known) return known(quoted(about), visible(asked(record, "value", "do") ?? value));
  return about ? t.audit.ranOn(visible(operation), quoted(about)) : t.audit.ran(visible(operation));
}

/** `isOfFile`: the screen shows one file, so the sentence need not name it. */
export function sentenceOfRecord(record: FeedRecord, isOfFile = false): string {
  const file = isOfFile
    ? t.audit.thisFile
    : t.audit.fileIn(quoted(record.key), quoted(record.bucket));
  const deed =
    deedOnFile(record, file) ??
    deedOnBucket(record) ??
    deedOnAccess(record) ??
    deedOnCluster(record);
  return (record.bypassed_governance ? t.audit.didBypassing : t.audit.did)(actorOf(record), deed);
}
