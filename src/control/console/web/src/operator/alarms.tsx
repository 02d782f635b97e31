// The alarms in the server's words and order. Those of one kind share their advice.
import type { Alarm, RepairProblem, Status } from "api-types";

import { may } from "../api";
import { href, links } from "../router";
import { t } from "../texts";
import { Badge, Facts, LinkButton, Name, Section, type Tone, formatList } from "../ui";
import { allDisks, linkTo } from "./disks/facts";
import { membersOf, titleOf } from "./facts";
import { RepairSteps, hasRemedy, useProblems } from "./repair_steps";
import { Manual, Prose } from "./words";

const MOST_LINKS = 6;
const AUDIT_EXPORT = "(audit)";

interface Step {
  label: string;
  href: string;
}

/** The screen that does what the alarm advises. */
function screenFor({ name }: Alarm): Step | false {
  const objects = (show: string) =>
    may("admin:ListUnsafeObjects") && {
      label: t.operator.listObjects,
      href: href(["health", "objects"], { show }),
    };
  if (name.startsWith("backup_") && name !== "backup_outdated")
    return may("admin:ListBackups") && { label: t.backups.goTo, href: links.backups() };
  switch (name) {
    case "objects_at_risk":
      return objects("at-risk");
    case "objects_unreadable":
    case "shards_beyond_repair":
      return objects("lost");
    case "quota_nearly_full":
    case "protection_shrinks":
      return may("admin:ListUsage") && { label: t.operator.toUsage, href: links.health("usage") };
    case "write_overdue":
      return { label: t.ui.toBuckets, href: links.buckets() };
    case "replication_failing":
    case "replication_refused":
    case "replication_differs":
    case "replication_lags":
      return (
        may("admin:GetReplication") && { label: t.replication.goTo, href: links.replication() }
      );
    case "alert_failing":
      return may("admin:ListAlerts") && { label: t.alerts.goTo, href: links.alerts() };
    case "layout_stuck":
      return { label: t.operator.toNodes, href: links.nodes() };
    default:
      return false;
  }
}

/** Each alarm about a webhook or the export leads to that one. */
function stepToTarget({ subject }: Alarm): Step | false {
  if (subject === AUDIT_EXPORT) {
    const step = { label: t.audit.toExport, href: href(["audit", "retention"]) };
    return may("admin:GetAuditExport") && step;
  }
  return (
    may("admin:ListWebhooks") && { label: t.webhooks.open(subject), href: links.webhooks(subject) }
  );
}

const isOfTarget = ({ name }: Alarm) => name.startsWith("target_");

/** A bucket, a user or a backup may have the name of a node. */
const mayBeOfNode = (name: string) =>
  !["quota_nearly_full", "protection_shrinks", "pruning_refused", "write_overdue"].includes(name) &&
  !name.startsWith("backup_");

function stepsFor(alarms: readonly Alarm[], status: Status): Step[] {
  const names = [
    ...membersOf(status).map(({ node }) => node),
    ...allDisks(status).map(({ disk }) => disk),
  ];
  const [first] = alarms;
  if (first && isOfTarget(first))
    return alarms.flatMap((alarm) => stepToTarget(alarm) || []).slice(0, MOST_LINKS);
  const screen = first && screenFor(first);
  if (screen) return [screen];
  return alarms
    .filter(({ name, subject }) => mayBeOfNode(name) && names.includes(subject))
    .slice(0, MOST_LINKS)
    .map(({ subject }) => ({ label: t.operator.openNode(subject), href: linkTo(subject) }));
}

interface AlarmCardProps {
  alarms: readonly Alarm[];
  steps: readonly Step[];
  problems: readonly RepairProblem[];
  status: Status;
}

function AlarmCard({ alarms, steps, problems, status }: AlarmCardProps) {
  const [first] = alarms;
  if (!first) return null;
  const tones: Partial<Record<string, Tone>> = { critical: "danger", warning: "warning" };
  const tone = tones[first.severity] ?? "info";
  // Their advice differs only in the names in its commands.
  const others = alarms.filter(({ action }) => action !== first.action).map((one) => one.subject);
  const same = others.length > 0 ? ` ${t.operator.sameFor(formatList(others))}` : "";
  // The action has only some of the steps, so it stands in only for a missing plan.
  const remarks = problems[0]?.steps.map(({ text }) => text).join(" ") ?? first.action;
  const advice = problems.some(hasRemedy) ? (
    <div class="stack tight">
      <RepairSteps problems={problems} status={status} />
      {same && (
        <p>
          <Prose text={same} />
        </p>
      )}
    </div>
  ) : (
    <Prose text={remarks + same} />
  );
  return (
    <li class={`card stack operator-alarm tone-${tone}`}>
      <div class="operator-alarm-head">
        <Badge tone={tone}>{t.operator.severities[first.severity] ?? first.severity}</Badge>
        <div>
          {alarms.map((alarm) => (
            <div key={alarm.subject}>
              <h3>
                <Name wrap text={titleOf(alarm)} />
              </h3>
              {titleOf(alarm) !== alarm.text && (
                <p class="operator-alarm-text">
                  <Prose text={`${alarm.text}.`} />
                </p>
              )}
            </div>
          ))}
        </div>
      </div>
      <Facts
        facts={[
          [t.operator.means, <Prose text={first.meaning} />],
          [t.operator.whatToDo, advice],
        ]}
      />
      <div class="row">
        {steps.map((step) => (
          <LinkButton key={step.href} small href={step.href}>
            {step.label}
          </LinkButton>
        ))}
        <code>{first.name}</code>
        <Manual page={first.manual} />
      </div>
    </li>
  );
}

/** With `node`, only those about it, for its panel. */
export function Alarms({ status, node }: { status: Status; node?: string }) {
  const isShown = ({ name, subject }: Alarm) =>
    node === undefined ||
    (name === "link_missing" && subject.split(" to ").includes(node)) ||
    (name.startsWith("disk_") && subject.startsWith(`${node}/`)) ||
    (subject === node && name !== "node_down" && mayBeOfNode(name));
  // A webhook may have the name of a node.
  const alarms = (status.alarms ?? []).filter((one) => isShown(one) && !(node && isOfTarget(one)));
  const problems = useProblems(node === undefined ? alarms : []);
  const kinds = [...new Set(alarms.map((alarm) => alarm.name))];
  if (kinds.length === 0) return null;
  return (
    <Section title={t.operator.alarms} level={node === undefined ? 2 : 3}>
      <ul class="stack operator-list">
        {kinds.map((kind) => {
          const ofKind = alarms.filter((alarm) => alarm.name === kind);
          const steps = node === undefined ? stepsFor(ofKind, status) : [];
          const planned = problems.filter(({ alarm }) => alarm.name === kind);
          return (
            <AlarmCard
              key={kind}
              alarms={ofKind}
              steps={steps}
              problems={planned}
              status={status}
            />
          );
        })}
      </ul>
    </Section>
  );
}
