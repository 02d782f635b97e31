// The disks of one node, side by side as in the front of its machine.
import type { DiskStatus, MemberStatus } from "api-types";

import { may } from "../../api";
import { href, useRoute } from "../../router";
import { t } from "../../texts";
import { Badge, Icon, Meter, Name, classes, formatBytes } from "../../ui";
import { isDown, toneOfDisk } from "../facts";
import { disksOf, isOut, lookOf, shortName, spaceOf } from "./facts";

/** With more disks than this, bays are smaller. */
const FEW = 12;

export function takesDisks(member: MemberStatus): boolean {
  return !isDown(member) && !member.leaving && may("admin:AddDisk");
}

function Bay({ node, disk }: { node: string; disk: DiskStatus }) {
  const { path, query } = useRoute();
  const { text, tone } = lookOf(disk);
  const name = shortName(disk.disk);
  const space = isOut(disk) ? undefined : spaceOf(disk);
  const state = disk.state !== "active" && t.disks.states[disk.state];
  return (
    <a
      class={classes("operator-bay", `tone-${tone}`, isOut(disk) && "operator-out")}
      href={href(["nodes", node, name], { filter: query.filter })}
      aria-current={(path[1] === node && path[2] === name) || undefined}
    >
      <div class="row spread">
        <strong class="row nowrap">
          <Icon name="disk" />
          {name}
        </strong>
        <Badge tone={tone}>{text}</Badge>
      </div>
      <div class="row nowrap muted small operator-roomy">
        <Name text={disk.path} />
      </div>
      {space && (
        <Meter
          label={t.operator.usedSpace}
          value={space.total - space.free}
          max={space.total}
          tone={toneOfDisk(space)}
        />
      )}
      <div class="muted small operator-roomy">
        {space
          ? t.operator.freeOf(formatBytes(space.free), formatBytes(space.total))
          : [formatBytes(disk.capacity_bytes), state].filter(Boolean).join(" · ")}
      </div>
    </a>
  );
}

export function Bays({ member }: { member: MemberStatus }) {
  const { filter } = useRoute().query;
  return (
    <div
      class={classes("operator-bays", disksOf(member).length > FEW && "operator-many")}
      role="group"
      aria-label={t.disks.of(member.node)}
    >
      {disksOf(member).map((disk) => (
        <Bay key={disk.disk_id} node={member.node} disk={disk} />
      ))}
      {takesDisks(member) && (
        <a
          class="operator-bay operator-free"
          href={href(["nodes", member.node], { filter, disk: "add" })}
        >
          <Icon name="plus" />
          {t.disks.add}
        </a>
      )}
    </div>
  );
}
