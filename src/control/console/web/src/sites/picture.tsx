// The two sites, and the way between them. The one that sends comes first at both.
import type { SiteStatus, Status } from "api-types";

import { may } from "../api";
import { limitText } from "../importing/store_fields";
import { links } from "../router";
import { t } from "../texts";
import {
  Badge,
  type Fact,
  Facts,
  Icon,
  LinkButton,
  Name,
  Section,
  When,
  classes,
  formatBytes,
  formatDuration,
} from "../ui";

const CLUSTER_DIGITS = 8;

interface BoxProps {
  isHere?: boolean;
  role: string;
  /** Undefined: not known. */
  takesWrites?: boolean;
  cluster: string;
  facts?: (Fact | false)[];
}

function Box({ isHere, role, takesWrites, cluster, facts = [] }: BoxProps) {
  const name = isHere ? t.sites.thisSite : t.sites.otherSite;
  return (
    <div class={classes("card stack", isHere && "sites-here")} role="group" aria-label={name}>
      <div class="row">
        <Icon name="server" class="sites-icon" />
        <div class="grow">
          <div class="muted small">{name}</div>
          <strong class="sites-role">{t.sites.roles[role] ?? role}</strong>
        </div>
        {takesWrites === true && <Badge tone="ok">{t.sites.takesWrites}</Badge>}
        {takesWrites === false && <Badge icon="lock">{t.sites.readOnly}</Badge>}
      </div>
      <Facts
        facts={[
          cluster !== "" && [
            t.sites.cluster,
            <Name mono text={cluster.slice(0, CLUSTER_DIGITS)} />,
          ],
          ...facts,
        ]}
      />
    </div>
  );
}

function Backlog({ site }: { site: SiteStatus }) {
  if (site.owed === 0)
    return site.is_sweeping || site.is_comparing ? t.sites.comparing : t.sites.nothingWaits;
  return t.sites.behind(site.owed, formatBytes(site.owed_bytes), formatDuration(site.lag_seconds));
}

/** `isOld`: this site has not answered the last time. */
export function Picture({ site, isOld }: { site: SiteStatus; isOld: boolean }) {
  const isSecond = site.role === "second";
  const isOver = site.ended || site.role === "replaced";
  const isHeard = site.last_heard !== null && !site.is_silent && !isOver && !isOld;
  const flows = isHeard && site.error === "";
  const here = <Box isHere role={site.role} takesWrites={!site.read_only} cluster={site.cluster} />;
  const there = (
    <Box
      role={site.peer_role || (isSecond ? "first" : "second")}
      cluster={site.peer_cluster}
      takesWrites={flows ? site.peer_role === "first" : undefined}
      facts={[
        site.peer_url !== "" && [t.store.address, <Name wrap text={site.peer_url} />],
        [
          t.sites.lastHeard,
          site.last_heard === null ? t.sites.never : <When time={site.last_heard} />,
        ],
        site.bytes_per_second > 0 && [t.replication.limit, limitText(site.bytes_per_second)],
      ]}
    />
  );
  return (
    <div class="sites-picture">
      {isSecond ? there : here}
      <div
        class={`sites-way tone-${isOld ? "neutral" : site.verdict.tone}`}
        role="group"
        aria-label={t.sites.way}
      >
        <strong class="toned">
          {flows ? t.sites.following(site.buckets) : isOld ? t.sites.unknown : t.sites.interrupted}
        </strong>
        <div class={classes("sites-arrow", !flows && "sites-broken")} />
        <div class="muted small">
          {(flows || (site.owed > 0 && !isOver)) && <Backlog site={site} />}
        </div>
      </div>
      {isSecond ? here : there}
    </div>
  );
}

/** For the first screen. */
export function SitesGlance({ status: { site }, isOld }: { status: Status; isOld: boolean }) {
  if (!site) return null;
  const open = may("admin:GetSite") && (
    <LinkButton small href={links.sites()}>
      {t.sites.goTo}
    </LinkButton>
  );
  return (
    <Section title={t.frame.sites} actions={open}>
      <Picture site={site} isOld={isOld} />
    </Section>
  );
}
