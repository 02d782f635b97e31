// The nodes, by zone and host. The URL names the node or disk whose panel is open, and the dialog.
import type { MemberStatus, Status } from "api-types";

import { may } from "../api";
import { go, href, links, useRoute, withQuery } from "../router";
import { language, t } from "../texts";
import {
  Badge,
  Empty,
  Icon,
  LinkButton,
  Meter,
  Name,
  NotFound,
  Notice,
  Page,
  SearchInput,
  classes,
  containsTyped,
  formatBytes,
  visible,
} from "../ui";
import { AddNode } from "./add_node";
import { CanStop } from "./can_stop";
import { Bays } from "./disks/bays";
import { allDisks, disksOf, isOut, linkTo } from "./disks/facts";
import { DiskPanel } from "./disks/panel";
import {
  diskOf,
  isArriving,
  isDown,
  membersOf,
  problemOf,
  roleOf,
  stateOf,
  toneOfDisk,
} from "./facts";
import { NodePanel } from "./node_panel";
import { Profile } from "./profile";
import { WithStatus } from "./status";
import { Upgrade, Work } from "./work";
import { Prose } from "./words";

/** With more nodes than this, tiles are smaller, and there is a filter. */
const FEW = 12;
const collator = new Intl.Collator(language, { numeric: true });

function grouped(members: readonly MemberStatus[], by: "zone" | "host") {
  const names = [...new Set(members.map((member) => member[by]))].sort((a, b) =>
    collator.compare(a, b),
  );
  return names.map((name) => ({ name, members: members.filter((member) => member[by] === name) }));
}

function Tile({ member }: { member: MemberStatus }) {
  const { path, query } = useRoute();
  const { text, tone } = stateOf(member);
  const disk = diskOf(member);
  const problem = problemOf(member);
  return (
    <a
      class={classes("operator-node", `tone-${tone}`, member.state !== "up" && "operator-unwell")}
      href={href(["nodes", member.node], { filter: query.filter })}
      aria-current={(path[1] === member.node && path.length === 2) || undefined}
    >
      <div class="row spread">
        <strong class="row nowrap">
          <Name text={member.node} />
        </strong>
        <Badge tone={tone}>{text}</Badge>
      </div>
      <div class="muted small">{[roleOf(member), member.version].filter(Boolean).join(" · ")}</div>
      {disk && (
        <>
          <Meter
            label={t.operator.usedSpace}
            value={disk.total - disk.free}
            max={disk.total}
            tone={toneOfDisk(disk)}
          />
          <div class="muted small operator-roomy">
            {t.operator.freeOf(formatBytes(disk.free), formatBytes(disk.total))}
          </div>
        </>
      )}
      {problem && <div class="small">{visible(problem)}</div>}
    </a>
  );
}

const hasBays = (member: MemberStatus) => disksOf(member).length > 0;

function Machine({ member }: { member: MemberStatus }) {
  if (!hasBays(member)) return <Tile member={member} />;
  return (
    <div class="operator-machine operator-wide">
      <Tile member={member} />
      <Bays member={member} />
    </div>
  );
}

function Hosts({ members }: { members: readonly MemberStatus[] }) {
  return (
    <div class="operator-tiles">
      {grouped(members, "host").map((host) => (
        <div
          key={host.name}
          class={classes(
            "operator-host",
            (host.members.length > 1 || host.members.some(hasBays)) && "operator-wide",
          )}
          role="group"
          aria-label={t.operator.hostNamed(visible(host.name))}
        >
          <div class="row nowrap muted small">
            <Icon name="server" />
            <Name text={host.name} />
          </div>
          <div class="operator-tiles">
            {host.members.map((member) => (
              <Machine key={member.node_id} member={member} />
            ))}
          </div>
        </div>
      ))}
    </div>
  );
}

function Zones({ members }: { members: readonly MemberStatus[] }) {
  const { filter = "" } = useRoute().query;
  const matches = ({ node, host, zone, state, role, version }: MemberStatus) =>
    [node, host, zone, state, role, version].some((word) => containsTyped(word, filter));
  const hasMatchingDisk = (member: MemberStatus) =>
    disksOf(member).some(({ serial, health }) => containsTyped(`${serial} ${health}`, filter));
  const shown = members
    .filter((member) => matches(member) || hasMatchingDisk(member))
    .sort((a, b) => collator.compare(a.node, b.node));
  const hasZones = members.some((member) => member.zone);
  return (
    <div class="stack">
      {(members.length > FEW || filter) && (
        <div class="row">
          <SearchInput
            label={t.operator.filterNodes}
            value={filter}
            onChange={(text) => go(withQuery({ filter: text }), { replace: true })}
          />
        </div>
      )}
      {shown.length === 0 && <Empty icon="search" title={t.operator.noNodeMatches} />}
      <div class={classes("operator-zones", members.length > FEW && "operator-many")}>
        {grouped(shown, "zone").map((zone) => {
          const name = zone.name || (hasZones ? t.operator.noZone : t.operator.allNodes);
          return (
            <section key={zone.name} class="operator-zone" aria-label={name}>
              <div class="row spread nowrap">
                <h2 class="row nowrap">
                  <Name text={name} />
                </h2>
                <span class="muted small">{t.operator.nodeCount(zone.members.length)}</span>
              </div>
              <Hosts members={zone.members} />
            </section>
          );
        })}
      </div>
    </div>
  );
}

/** The way to the alarms, and to the nodes and disks that are down. */
function Trouble({ status }: { status: Status }) {
  if (status.verdict === "ok") return null;
  const tone =
    status.verdict === "critical" ? "danger" : status.verdict === "warning" ? "warning" : "neutral";
  const down = membersOf(status).find((member) => isDown(member) && !isArriving(member));
  const out = allDisks(status).find(isOut);
  const actions = (
    <>
      {down && (
        <LinkButton small href={links.nodes(down.node)}>
          {t.operator.openNode(down.node)}
        </LinkButton>
      )}
      {out && (
        <LinkButton small href={linkTo(out.disk)}>
          {t.operator.openNode(out.disk)}
        </LinkButton>
      )}
      <LinkButton small href={links.health()}>
        {t.operator.toHealth}
      </LinkButton>
    </>
  );
  return (
    <Notice tone={tone} actions={actions}>
      <Prose text={status.summary ?? ""} />
    </Notice>
  );
}

function Content({ status, path }: { status: Status; path: readonly string[] }) {
  const name = path.join("/");
  const { add, replace, stop } = useRoute().query;
  const members = membersOf(status);
  const close = () => go(withQuery({ add: "", replace: "", stop: "" }), { replace: true });
  return (
    <>
      <Trouble status={status} />
      <Upgrade status={status} />
      {members.length > 0 ? (
        <Zones members={members} />
      ) : (
        <Empty icon="server" title={t.operator.noLeader}>
          {t.operator.noLeaderHint}
        </Empty>
      )}
      <Work status={status} />
      <Profile status={status} />
      {path.length === 2 && <DiskPanel key={name} status={status} name={name} />}
      {path.length === 1 && <NodePanel key={name} status={status} name={name} />}
      {(add ?? replace) && may("admin:CreateJoinToken") && (
        <AddNode status={status} replaces={replace} onClose={close} />
      )}
      {stop && <CanStop members={members} what={stop} onClose={close} />}
    </>
  );
}

export function Nodes({ path }: { path: readonly string[] }) {
  useRoute();
  if (path.length > 2) return <NotFound />;
  const actions = (
    <>
      {may("admin:CanStopNode") && (
        <LinkButton href={withQuery({ stop: "any" })}>{t.operator.canStopAny}</LinkButton>
      )}
      {may("admin:CreateJoinToken") && (
        <LinkButton
          kind={path.length === 0 ? "primary" : "plain"}
          icon="plus"
          href={withQuery({ add: "1" })}
        >
          {t.operator.addNode}
        </LinkButton>
      )}
    </>
  );
  return (
    <Page title={t.operator.nodes} actions={actions}>
      <WithStatus>{(status) => <Content status={status} path={path} />}</WithStatus>
    </Page>
  );
}
