// Whether the data is safe, and what it survives now. The verdict is the server's. What survives
// is told of the weakest object, and never as more than the leader has counted.
import type { DomainDurability, Status, StoredAmount } from "api-types";

import { may } from "../api";
import { href } from "../router";
import { language, t } from "../texts";
import {
  Disclosure,
  Icon,
  type IconName,
  LinkButton,
  Table,
  type Tone,
  formatBytes,
  formatList,
  visible,
} from "../ui";
import { allDisks } from "./disks/facts";
import { membersOf, notesOf, sum, titleOf } from "./facts";
import { Prose } from "./words";

const DOMAINS = ["disks", "nodes", "hosts", "zones"] as const;
const either = new Intl.ListFormat(language, { type: "disjunction" });

interface Survival extends DomainDurability {
  domain: (typeof DOMAINS)[number];
  /** So many more can be lost. While nothing is stored: for a new object. */
  losses: number;
  /** The disks of which `losses` assumes that they are separate devices. */
  unchecked: string[];
}

function survivalsOf(status: Status): Survival[] {
  const { durability, layout } = status.cluster ?? {};
  const members = membersOf(status);
  const hasZones = members.some((member) => member.zone);
  return DOMAINS.flatMap((domain) => {
    const counts = durability?.[domain];
    const hasSeveral = domain === "disks" ? allDisks(status).length > 0 : members.length > 1;
    if (!counts || !hasSeveral || (domain === "zones" && !hasZones)) return [];
    const weakest = counts.survives.findIndex((amount) => amount.objects > 0);
    const ofNew = Math.min(counts.planned, layout?.tolerates?.[domain] ?? counts.planned);
    const losses = weakest < 0 ? ofNew : weakest;
    const unchecked = domain === "disks" && losses > 0 ? (layout?.unchecked_disks ?? []) : [];
    return [{ ...counts, domain, losses, unchecked }];
  });
}

function amountText({ objects, bytes }: StoredAmount, isWorstCase = false): string {
  const amount = t.operator.amount(objects, formatBytes(bytes));
  return isWorstCase ? t.operator.upTo(amount) : amount;
}

function safetyText(status: Status, survivals: Survival[], isOld: boolean): string {
  const { durability, layout } = status.cluster ?? {};
  if (durability?.unreadable?.objects) {
    return t.operator.unreadable(amountText(durability.unreadable, durability.worst_case));
  }
  const hasDisks = allDisks(status).length > 0;
  if (membersOf(status).length === 1 && !hasDisks) return t.operator.alone;
  const [smallest] = survivals;
  if (!smallest) {
    if (!layout?.tolerates) return t.operator.noCountsWithoutLeader;
    if (hasDisks) return t.disks.noCounts(durability?.unknown ?? "");
    return t.operator.noCounts(durability?.unknown ?? "", layout.tolerates.nodes);
  }
  const unit = t.operator.unit[smallest.domain](1);
  const [atRisk] = smallest.survives;
  if (atRisk?.objects) return t.operator.atRisk(amountText(atRisk, durability?.worst_case), unit);
  if (smallest.losses === 0) return t.operator.newSurviveNothing(unit);

  const borne = survivals.filter(({ losses }) => losses > 0);
  const fatal = survivals.filter(({ losses }) => losses === 0);
  const yes = either.format(borne.map(({ domain, losses }) => t.operator.any[domain](losses)));
  const no = either.format(fatal.map(({ domain }) => t.operator.whole[domain]));
  const isEmpty = !smallest.survives.some((amount) => amount.objects > 0);
  const claim = isEmpty ? t.operator.newSurvive(yes, no) : t.operator.allSurvive(yes, no);
  const { unchecked } = smallest;
  if (unchecked.length > 0)
    return t.disks.uncheckedClaim(claim, formatList(unchecked), unchecked.length);
  const isSafe = !isEmpty && !isOld && status.verdict === "ok" && fatal.length === 0;
  return isSafe ? t.operator.safe(yes) : claim;
}

/** The server lists the worst alarm first. */
function attentionText({ alarms = [] }: Status): string {
  const [worst, ...others] = alarms.filter(({ severity }) => severity !== "info");
  return worst ? t.operator.withMoreAlarms(visible(titleOf(worst)), others.length) : "";
}

function headOf(status: Status, isOld: boolean): [string, Tone, IconName] {
  if (isOld) return [t.operator.verdictOld, "neutral", "clock"];
  switch (status.verdict) {
    case "ok":
      if (status.alarms?.length) return [t.operator.verdictInfo, "info", "info"];
      return [
        status.summary ?? "",
        "ok",
        survivalsOf(status).some(({ losses }) => losses > 0) || membersOf(status).length > 1
          ? "shield"
          : "ok",
      ];
    case "warning":
      return [t.operator.verdictWarning(attentionText(status)), "warning", "warning"];
    case "critical":
      return [t.operator.verdictCritical(attentionText(status)), "danger", "error"];
    default:
      return [t.operator.verdictUnknown, "neutral", "info"];
  }
}

function Losses({ survival: { domain, losses, planned, unchecked } }: { survival: Survival }) {
  const tone = losses < planned ? "warning" : losses > 0 && !unchecked.length ? "ok" : "neutral";
  return (
    <li class={`tone-${tone}`}>
      <strong>{losses}</strong> <span>{t.operator.unit[domain](losses)}</span>{" "}
      {losses < planned && <span class="muted small">{t.operator.plannedAre(planned)}</span>}{" "}
      {unchecked.length > 0 && <span class="muted small">{t.disks.unchecked}</span>}
    </li>
  );
}

function Counts({ survivals }: { survivals: Survival[] }) {
  // Disks are counted further than the last column goes.
  const amountAt = ({ survives }: Survival, at: number) => {
    const some = survives.slice(at, at + 1 < t.operator.moreLosses.length ? at + 1 : undefined);
    const objects = sum(some.map((amount) => amount.objects));
    return objects ? amountText({ objects, bytes: sum(some.map((amount) => amount.bytes)) }) : "–";
  };
  const amounts = t.operator.moreLosses.map((title, at) => ({
    title,
    cell: (survival: Survival) => amountAt(survival, at),
  }));
  return (
    <Disclosure title={t.operator.countsTitle}>
      <Table
        label={t.operator.countsTitle}
        rows={survivals}
        rowKey={(row) => row.domain}
        columns={[
          { title: t.operator.survivesLossOf, cell: (row) => t.operator.unit[row.domain](2) },
          ...amounts,
          { title: t.operator.planned, cell: (row) => row.planned, width: "6rem" },
        ]}
      />
      <p class="muted small">{t.operator.countsHint}</p>
    </Disclosure>
  );
}

export function Verdict({ status, isOld }: { status: Status; isOld: boolean }) {
  const [head, tone, icon] = headOf(status, isOld);
  const survivals = survivalsOf(status);
  const isAlone = membersOf(status).length === 1;
  const safety = safetyText(status, survivals, isOld);
  const doubt = status.not_known;
  const notes = [
    doubt && (status.verdict === "unknown" ? doubt : t.operator.maybeMoreAlarms(doubt)),
    isAlone && (allDisks(status).length > 0 ? t.disks.oneMachine : t.operator.aloneAdvice),
    (!isAlone || survivals.length > 0) &&
      status.cluster?.durability?.worst_case &&
      t.operator.worstCase,
    ...notesOf(status).filter((note) => !note.startsWith("1 node:")), // the advice says it
  ].filter((note): note is string => !!note);
  return (
    <section class={`operator-verdict tone-${tone}`} aria-label={t.operator.verdict}>
      <div class="operator-verdict-main">
        <Icon name={icon} class="operator-verdict-icon" />
        <div class="operator-verdict-text">
          <h2 aria-live="polite">{head}</h2>
          <p>{isOld ? t.operator.lastKnown(safety) : safety}</p>
        </div>
        {survivals.length > 0 && !isOld && !status.cluster?.durability?.unreadable?.objects && (
          <div class="operator-losses">
            <div class="muted small">{t.operator.survivesLossOf}</div>
            <ul aria-label={t.operator.survivesLossOf}>
              {survivals.map((survival) => (
                <Losses key={survival.domain} survival={survival} />
              ))}
            </ul>
          </div>
        )}
        {isAlone && allDisks(status).length === 0 && may("admin:CreateJoinToken") && (
          <LinkButton icon="plus" href={href(["nodes"], { add: "1" })}>
            {t.operator.addNode}
          </LinkButton>
        )}
      </div>
      {notes.length + survivals.length > 0 && (
        <div class="operator-verdict-foot stack tight">
          {notes.map((note) => (
            <p key={note} class="operator-note">
              <Icon name="info" />
              <span>
                <Prose text={note} />
              </span>
            </p>
          ))}
          {survivals.length > 0 && <Counts survivals={survivals} />}
        </div>
      )}
    </section>
  );
}
