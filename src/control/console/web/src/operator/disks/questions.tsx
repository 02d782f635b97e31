// What can be done to one disk, each with its question.
import type { DiskDrain, DiskStatus } from "api-types";

import { RequestError } from "../../api/errors";
import { t } from "../../texts";
import { Notice, confirm, toast } from "../../ui";
import { EraseDisk, SmallerProfile } from "../node_questions";
import { change } from "../status";

/** `staying`: the disks of the whole cluster that take shards, with this one. */
export async function drain({ disk, disk_id }: DiskStatus, staying: number): Promise<void> {
  const answers: DiskDrain[] = [];
  await confirm({
    title: t.operator.drainTitle(disk),
    body: (
      <div class="stack">
        <p>{t.disks.drainHint}</p>
        {staying === 3 && <Notice tone="warning">{t.disks.twoRemain(disk)}</Notice>}
      </div>
    ),
    action: t.operator.drain,
    run: async () => answers.push(await change("POST /v1/disks/drain", { disk: disk_id })),
  });
  const question = answers[0]?.question;
  if (!question) return;
  await confirm({
    title: t.disks.drainCosts,
    body: <SmallerProfile name={disk} why={t.disks.without(disk)} question={question} />,
    action: t.operator.drainAnyway(question.then.profile),
    danger: true,
    run: () => change("POST /v1/disks/drain", { disk: disk_id, agreed: true }),
  });
}

export async function undrain({ disk, disk_id }: DiskStatus): Promise<void> {
  await change("POST /v1/disks/undrain", { disk: disk_id });
  toast(t.operator.stays(disk));
}

export async function remove({ disk, disk_id }: DiskStatus): Promise<void> {
  await confirm({
    title: t.disks.removeTitle(disk),
    body: (
      <div class="stack">
        <p>{t.disks.removeHint}</p>
        <EraseDisk />
      </div>
    ),
    action: t.operator.remove,
    danger: true,
    run: () =>
      change("POST /v1/disks/remove", { disk: disk_id }).catch((error: unknown) => {
        if (!(error instanceof RequestError) || error.status !== 404) throw error;
        toast(t.disks.wasRemoved(disk));
      }),
  });
}

export async function tryAgain({ disk, disk_id }: DiskStatus): Promise<void> {
  await confirm({
    title: t.disks.tryAgainTitle(disk),
    body: t.disks.tryAgainHint,
    action: t.disks.tryAgain,
    run: () => change("POST /v1/disk/accept", { disk: disk_id }),
  });
}
