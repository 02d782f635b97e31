// The steps that `hamster repair` takes for an alarm, with a control for each that needs no shell.
import type { Alarm, RepairProblem, RepairStep, Status } from "api-types";

import { admin, may } from "../api";
import { href } from "../router";
import { t } from "../texts";
import { LinkButton, formatList, useLoad } from "../ui";
import { disksOf } from "./disks/facts";
import { canBeReplaced } from "./disks/panel";
import { membersOf } from "./facts";
import { Scrub } from "./scrub";
import { Prose } from "./words";

/** The plan is read again when the alarms change, and its steps seldom change without them. */
const EVERY_MS = 30_000;

const keyOf = ({ name, subject }: Alarm) => `${name} ${subject}`;

/**
 * The plan for these alarms. It is empty while it cannot be read, which needs no error on the
 * screen, because each alarm has the same steps as one text.
 */
export function useProblems(alarms: readonly Alarm[]): RepairProblem[] {
  const keys = alarms.map(keyOf);
  const isNeeded = keys.length > 0;
  const { data = [] } = useLoad<RepairProblem[]>(
    async (signal) => (isNeeded ? (await admin("GET /v1/repair", {}, signal)).problems : []),
    [isNeeded],
    { every: EVERY_MS, refresh: keys.join("\n") },
  );
  return data.filter(({ alarm }) => keys.includes(keyOf(alarm)));
}

/** False if its advice consists of remarks, on which `hamster repair` cannot act. */
export function hasRemedy({ steps }: RepairProblem): boolean {
  return steps.some(({ remedy }) => remedy !== "");
}

interface PlanProps {
  /** Of one kind of alarm, so their steps differ only in the names in their commands. */
  problems: readonly RepairProblem[];
  status: Status;
}

function ReplaceDisks({ problems, status }: PlanProps) {
  const subjects = problems.map(({ alarm }) => alarm.subject);
  const disks = membersOf(status).flatMap((member) =>
    disksOf(member).filter(
      (disk) => subjects.includes(disk.disk) && canBeReplaced({ member, disk }),
    ),
  );
  if (disks.length === 0) return null;
  return (
    <div class="row">
      {disks.map(({ disk }) => (
        <LinkButton
          key={disk}
          small
          href={href(["nodes", ...disk.split("/")], { disk: "replace" })}
        >
          {t.operator.replaceNamed(disk)}
        </LinkButton>
      ))}
    </div>
  );
}

/** An operation acts on the node that serves the page, so it is offered only for that node. */
function Control({ step, problems, status }: PlanProps & { step: RepairStep }) {
  if (step.remedy === "replace_disk") return <ReplaceDisks problems={problems} status={status} />;
  const isHere = problems.some(({ node }) => node === "" || node === status.node);
  // Without the members, the result could not tell which disks the scrub has left out.
  const canScrub = isHere && membersOf(status).length > 0 && may("admin:StartScrub");
  return canScrub && step.operation === "POST /v1/scrub" ? <Scrub status={status} /> : null;
}

export function RepairSteps({ problems, status }: PlanProps) {
  const nodes = [...new Set(problems.map(({ node }) => node || status.node))];
  // A step stays here if it is new for one of these nodes or disks.
  const isShared = (at: number) => problems.every((one) => one.steps[at]?.shared_with);
  const steps = problems[0]?.steps ?? [];
  const own = steps.filter((_, at) => !isShared(at));
  const above = new Set(steps.filter((_, at) => isShared(at)).map((step) => step.shared_with));
  const names = [...above].map((name) => `\`${name}\``);
  return (
    <>
      <p>
        <Prose text={t.operator.runRepair(formatList(nodes))} />
      </p>
      {names.length > 0 && (
        <p>
          <Prose text={t.operator.sharesSteps(formatList(names))} />
        </p>
      )}
      {own.length > 0 && (
        <ol class="operator-repair">
          {own.map((step, at) => (
            <li key={at}>
              <div class="stack tight">
                <p>
                  <Prose text={step.text} />
                </p>
                <Control step={step} problems={problems} status={status} />
              </div>
            </li>
          ))}
        </ol>
      )}
    </>
  );
}
