// The first screen, and the reports beside it.
import type { AdminAction, Status } from "api-types";
import type { ComponentChildren } from "preact";

import { NobodyIsTold } from "../alerts";
import { may } from "../api";
import { BackupTiles } from "../backups";
import { FirstSteps } from "../browse";
import { ReplicationGlance } from "../replication";
import { links } from "../router";
import { SitesGlance } from "../sites";
import { t } from "../texts";
import { Meter, NotFound, Page, Stat, Tabs, formatBytes, formatCount, formatPercent } from "../ui";
import { Alarms } from "./alarms";
import { CopyNotice } from "./copy_notice";
import { allDisks, disksOf, lookOf } from "./disks/facts";
import {
  type Disk,
  diskOf,
  isDown,
  membersOf,
  neighboursOf,
  stateOf,
  sum,
  toneOfDisk,
} from "./facts";
import { Graphs } from "./graphs";
import { Jobs } from "./jobs";
import { Retention } from "./retention";
import { WithStatus } from "./status";
import { UnsafeObjects } from "./unsafe_objects";
import { Usage } from "./usage";
import { Verdict } from "./verdict";
import { Upgrade, Work } from "./work";

function Space({ status }: { status: Status }) {
  const members = membersOf(status);
  const own = { free: status.disk_free_bytes, total: status.disk_total_bytes, isFull: status.full };
  const known = members.flatMap((member) => diskOf(member) ?? []);
  const disks: Disk[] = known.length > 0 ? known : [own];
  const free = sum(disks.map((disk) => disk.free));
  const total = sum(disks.map((disk) => disk.total));
  const tones = disks.map(toneOfDisk);
  const tone = (["danger", "warning"] as const).find((worst) => tones.includes(worst)) ?? "info";
  const used = formatPercent(1 - free / total);
  const unused = sum((status.cluster?.layout?.unused ?? []).map((node) => node.bytes));
  const fits = status.cluster?.layout?.fits_bytes;
  return (
    <Stat
      label={fits === undefined ? t.operator.freeSpace : t.operator.roomFor}
      value={formatBytes(fits ?? free)}
    >
      {fits !== undefined && <div>{t.operator.fitsAfterParity(formatBytes(free))}</div>}
      <Meter label={t.operator.usedSpace} value={total - free} max={total} tone={tone} />
      {known.length > 1 || members.length === 1
        ? t.operator.ofDisks(used, formatBytes(total))
        : t.operator.ofDisk(used, formatBytes(total), members.find(diskOf)?.node ?? status.node)}
      {unused > 0 && <div>{t.operator.unequalDisks(formatBytes(unused))}</div>}
      {members.some((member) => neighboursOf(member, members).length > 0) && (
        <div>{t.operator.sharedDisks}</div>
      )}
    </Stat>
  );
}

function DisksAtWork({ status }: { status: Status }) {
  const disks = allDisks(status);
  if (disks.length === 0) return null;
  const singles = membersOf(status).filter((member) => disksOf(member).length === 0);
  const working =
    disks.filter(({ health }) => health === "ok" || health === "degraded").length +
    singles.filter((member) => !isDown(member)).length;
  const looks = [...disks.map(lookOf), ...singles.map(stateOf)];
  return (
    <Stat
      label={t.disks.inUse}
      value={t.operator.soManyOf(formatCount(working), formatCount(looks.length))}
    >
      <div class="operator-lights" aria-hidden="true">
        {looks.map(({ tone }) => (
          <span class={`tone-${tone}`} />
        ))}
      </div>
      <a href={links.nodes()}>{t.disks.show}</a>
    </Stat>
  );
}

function Figures({ status }: { status: Status }) {
  const members = membersOf(status);
  const layout = status.cluster?.layout;
  const answering = members.filter((member) => !isDown(member)).length;
  return (
    <div class="grid operator-figures">
      <Stat label={t.operator.stored} value={formatBytes(status.object_bytes)}>
        {t.operator.objectsIn(status.objects, status.buckets)}
      </Stat>
      <Space status={status} />
      <DisksAtWork status={status} />
      {members.length > (allDisks(status).length > 0 ? 1 : 0) && (
        <Stat
          label={t.operator.nodesUp}
          value={t.operator.soManyOf(formatCount(answering), formatCount(members.length))}
        >
          <div class="operator-lights" aria-hidden="true">
            {members.map((member) => (
              <span key={member.node_id} class={`tone-${stateOf(member).tone}`} />
            ))}
          </div>
          <span>{t.operator.leads(status.cluster?.leader ?? "")}</span>
        </Stat>
      )}
      {layout?.usable_percent !== undefined && (
        <Stat label={t.operator.profile} value={layout.profile}>
          {t.operator.usable(layout.usable_percent)}
        </Stat>
      )}
      <BackupTiles status={status} />
    </div>
  );
}

function Overview() {
  return (
    <WithStatus>
      {(status, isOld) => (
        <>
          <Verdict status={status} isOld={isOld} />
          <CopyNotice status={status} />
          <Alarms status={status} />
          {status.objects === 0 && status.ready && !status.site?.read_only && (
            <FirstSteps primary />
          )}
          <NobodyIsTold status={status} />
          <Upgrade status={status} />
          <Work status={status} />
          <Figures status={status} />
          <SitesGlance status={status} isOld={isOld} />
          <ReplicationGlance status={status} />
          {may("admin:GetMetrics") && <Graphs status={status} isOld={isOld} />}
        </>
      )}
    </WithStatus>
  );
}

interface View {
  path: string[];
  label: string;
  needs: AdminAction;
  Content: () => ComponentChildren;
}

const VIEWS: View[] = [
  { path: [], label: t.operator.overview, needs: "admin:GetStatus", Content: Overview },
  { path: ["jobs"], label: t.jobs.title, needs: "admin:ListJobs", Content: Jobs },
  { path: ["usage"], label: t.operator.usage, needs: "admin:ListUsage", Content: Usage },
  {
    path: ["objects"],
    label: t.operator.unsafeObjects,
    needs: "admin:ListUnsafeObjects",
    Content: UnsafeObjects,
  },
  {
    path: ["locks"],
    label: t.operator.locks,
    needs: "admin:GetRetentionReport",
    Content: Retention,
  },
];

export function Health({ path }: { path: readonly string[] }) {
  const shown = VIEWS.find((view) => view.path.join("/") === path.join("/"));
  if (!shown) return <NotFound />;
  const tabs = VIEWS.filter((view) => may(view.needs)).map((view) => ({
    label: view.label,
    href: links.health(...view.path),
    current: view === shown,
  }));
  return (
    <Page title={t.operator.health}>
      {tabs.length > 1 && <Tabs label={t.operator.health} tabs={tabs} />}
      <shown.Content />
    </Page>
  );
}
