// One disk: which one it is, how it is, and the next step that fits its state.
import type { DiskStatus, MemberStatus, Status } from "api-types";

import { may } from "../../api";
import { useLast } from "../../browse/last";
import { go, href, links, useRoute, withQuery } from "../../router";
import { t } from "../../texts";
import {
  Badge,
  Button,
  Disclosure,
  ErrorBox,
  Facts,
  LinkButton,
  Meter,
  Name,
  Notice,
  SidePanel,
  formatBytes,
  formatDuration,
  formatList,
  formatPercent,
  useAction,
  visible,
} from "../../ui";
import { isDown, membersOf, toneOfDisk } from "../facts";
import { EraseDisk } from "../node_questions";
import { Manual, NodeCommand, Prose } from "../words";
import { Job } from "../work";
import {
  countStaying,
  isDrainedByOperator,
  isEmpty,
  isOut,
  linkTo,
  lookOf,
  spaceOf,
} from "./facts";
import { NewDisk } from "./new_disk";
import { drain, remove, tryAgain, undrain } from "./questions";

interface DiskProps {
  member: MemberStatus;
  disk: DiskStatus;
}

export function canBeReplaced({ member, disk }: DiskProps): boolean {
  return !isDown(member) && !member.leaving && !disk.replaced_by && may("admin:ReplaceDisk");
}

function adviceFor({ member, disk }: DiskProps): string {
  if (isDown(member)) return t.disks.nodeIsDown(member.node);
  if (disk.replaced_by) return t.disks.isReplaced(disk.replaced_by);
  if (disk.state === "rebuilt") return t.disks.rebuiltAdvice;
  if (disk.state === "drained") return t.disks.drainedAdvice;
  if (isOut(disk)) return t.disks.outAdvice;
  if (disk.replaces) return t.disks.takesOver(disk.disk, disk.replaces);
  return disk.health === "degraded" ? t.disks.dyingAdvice : "";
}

function Doings(props: DiskProps) {
  const { disk } = props;
  const advice = adviceFor(props);
  const left = disk.slots + disk.slots_owed || disk.blobs;
  const other = disk.replaced_by || disk.replaces;
  const open = other && (
    <LinkButton small href={linkTo(other)}>
      {t.operator.openNode(other)}
    </LinkButton>
  );
  return (
    <>
      {advice && <Notice actions={open}>{advice}</Notice>}
      {disk.state === "draining" && <Job title={t.disks.draining} detail="" left={left} />}
      {disk.state === "rebuilding" && <Job title={t.disks.rebuilding} detail="" left={left} />}
      {disk.shards_to_come > 0 && (
        <Job
          title={t.disks.filling}
          detail={t.operator.shardsLeft(disk.shards_to_come, formatBytes(disk.bytes_to_come))}
          left={disk.shards_to_come}
        />
      )}
      {disk.waits_for && (
        <p>
          <Prose text={(isOut(disk) ? t.disks.notRebuilt : t.disks.waitsFor)(disk.waits_for)} />
        </p>
      )}
      {disk.same_device_as.length > 0 && (
        <Notice tone="warning">{t.disks.sameDevice(formatList(disk.same_device_as))}</Notice>
      )}
    </>
  );
}

function Actions(props: DiskProps & { status: Status }) {
  const { member, disk, status } = props;
  const staying = membersOf(status).reduce((sum, one) => sum + countStaying(one), 0);
  const cancel = useAction(() => undrain(disk));
  const isIll = isOut(disk) || disk.health === "degraded";
  const isDraining = isDrainedByOperator(disk);
  const canDrain = !member.leaving && !disk.replaced_by && !isDraining && !isEmpty(disk);
  return (
    <div class="stack operator-actions">
      <div class="row">
        {canBeReplaced(props) && (
          <LinkButton kind={isIll ? "primary" : "plain"} href={withQuery({ disk: "replace" })}>
            {t.disks.replace}
          </LinkButton>
        )}
        {isIll && may("admin:AcceptDisk") && (
          <Button onClick={() => void tryAgain(disk)}>{t.disks.tryAgain}</Button>
        )}
        {canDrain && may("admin:DrainDisk") && (
          <Button onClick={() => void drain(disk, staying)}>{t.operator.drain}</Button>
        )}
        {isDraining && !member.leaving && may("admin:UndrainDisk") && (
          <Button busy={cancel.busy} onClick={() => cancel.run()}>
            {t.operator.undrain}
          </Button>
        )}
        {isEmpty(disk) && may("admin:RemoveDisk") && (
          <Button kind="danger" onClick={() => void remove(disk)}>
            {t.operator.remove}
          </Button>
        )}
      </div>
      <ErrorBox error={cancel.error} />
    </div>
  );
}

function Identity({ member, disk }: DiskProps) {
  const known = (text: string) => (text ? <Name wrap mono text={text} /> : t.disks.notKnown);
  return (
    <Facts
      facts={[
        [t.disks.node, <a href={links.nodes(member.node)}>{member.node}</a>],
        [t.operator.host, <Name wrap text={member.host} />],
        [t.disks.path, known(disk.path)],
        [t.disks.device, known(disk.device)],
        [t.disks.serial, known(disk.serial)],
        !!disk.model && [t.disks.model, <Name wrap text={disk.model} />],
        [t.operator.id, known(disk.disk_id)],
      ]}
    />
  );
}

function Space({ disk }: { disk: DiskStatus }) {
  const space = spaceOf(disk);
  if (!space || isOut(disk)) return null;
  return (
    <div class="stack">
      <Meter
        label={t.operator.usedSpace}
        value={space.total - space.free}
        max={space.total}
        tone={toneOfDisk(space)}
      />
      <Facts
        facts={[
          [t.operator.space, t.operator.freeOf(formatBytes(space.free), formatBytes(space.total))],
          disk.stored_bytes !== null && [t.operator.stored, formatBytes(disk.stored_bytes)],
          disk.unused_bytes > 0 && [
            t.disks.unused,
            t.disks.unusedMeans(formatBytes(disk.unused_bytes)),
          ],
          [t.operator.scrub, formatPercent(disk.scrub_percent / 100)],
        ]}
      />
    </div>
  );
}

function Details(props: DiskProps & { status: Status }) {
  const { disk } = props;
  const { text, tone } = lookOf(disk);
  const state = disk.state !== "active" && t.disks.states[disk.state];
  const isReplacing = useRoute().query.disk === "replace" && may("admin:ReplaceDisk");
  return (
    <>
      <div class="stack tight">
        <div class="row">
          <Badge tone={tone}>{text}</Badge>
          {state && state !== text && <Badge>{state}</Badge>}
          {disk.mirror && <Badge>{t.disks.hasMirror}</Badge>}
        </div>
        {disk.reason && (
          <p>
            <Name wrap text={disk.reason} />
          </p>
        )}
        {isOut(disk) && disk.out_seconds > 0 && (
          <p class="muted">{t.disks.outFor(formatDuration(disk.out_seconds))}</p>
        )}
      </div>
      <Doings {...props} />
      <Actions {...props} />
      <Identity {...props} />
      <Space disk={disk} />
      {disk.unnamed && !isOut(disk) && (
        <p class="muted small">
          <Prose text={t.disks.unnamed} />
        </p>
      )}
      {isOut(disk) && disk.slots_owed + disk.blobs > 0 && (
        <Disclosure title={t.operator.noProgress}>
          <p>{t.disks.giveUpHint}</p>
          <NodeCommand label={t.operator.giveUp} command={["giveUpDisk", disk.disk]} />
        </Disclosure>
      )}
      <Manual page="docs/guides/change-disks.md" />
      {isReplacing && <NewDisk member={props.member} old={disk} />}
    </>
  );
}

/** `name`: as "n1/d3". */
export function DiskPanel({ status, name }: { status: Status; name: string }) {
  const { filter } = useRoute().query;
  const members = membersOf(status);
  const found = members
    .flatMap((member) => member.disks.map((disk) => ({ member, disk })))
    .find(({ disk }) => disk.disk === name);
  const last = useLast(found);
  const isGone = !found && members.length > 0;
  return (
    <SidePanel title={name} onClose={() => go(href(["nodes"], { filter }))}>
      {found && <Details {...found} status={status} />}
      {isGone && last && (
        <>
          <Notice alert tone="ok">
            {t.disks.removed(name)}
          </Notice>
          <Identity {...last} />
          <EraseDisk />
        </>
      )}
      {isGone && !last && <Notice tone="neutral">{t.disks.noSuchDisk(visible(name))}</Notice>}
      {members.length === 0 && <Notice tone="warning">{t.operator.noLeaderHint}</Notice>}
    </SidePanel>
  );
}
