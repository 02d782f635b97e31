// Both sites on one page: how they stand, and what the operator of this one can do.
import "./sites.css";

import type { SiteStatus } from "api-types";
import { useEffect } from "preact/hooks";

import { may, session } from "../api";
import { checkSession } from "../api/session";
import { useLive } from "../operator/status";
import { Manual, Prose } from "../operator/words";
import { links } from "../router";
import { t } from "../texts";
import { Empty, Loaded, NotFound, Notice, Page, type Tone } from "../ui";
import { Allowances } from "./allowances";
import { Buckets, LeftOut } from "./buckets";
import { Consent } from "./consent";
import { OnlyHere } from "./only_here";
import { Picture } from "./picture";
import { Steps } from "./steps";

export { SitesGlance } from "./picture";

/** Each question makes the two sites talk. */
const EVERY_MS = 5000;

/** Above every screen, for every user. */
export function ReadOnlyNotice() {
  return (
    <Notice icon="lock">
      {t.sites.readOnlyNotice}{" "}
      {may("admin:GetSite") && <a href={links.sites()}>{t.sites.seeBoth}</a>}
    </Notice>
  );
}

function Verdict({ site: { verdict, reasons } }: { site: SiteStatus }) {
  return (
    <Notice tone={verdict.tone as Tone} title={verdict.title}>
      {[verdict.text, ...reasons].filter(Boolean).map((text) => (
        <p class="sites-text">
          <Prose text={text} />
        </p>
      ))}
    </Notice>
  );
}

function Pair({ site, isOld }: { site: SiteStatus; isOld: boolean }) {
  const isSecond = site.role === "second";
  const sends = !isSecond && site.role !== "replaced";
  return (
    <>
      {!isOld && <Verdict site={site} />}
      <Picture site={site} isOld={isOld} />
      {isSecond && may("admin:ListSiteConsent") && <Consent />}
      {isSecond && site.only_here > 0 && may("admin:ListOnlyHere") && (
        <OnlyHere count={site.only_here} />
      )}
      {isSecond && may("admin:ListSiteAllowances") && <Allowances />}
      {sends && <LeftOut site={site} />}
      {sends && may("admin:GetReplication") && <Buckets remote={site.remote} />}
    </>
  );
}

function Alone({ site }: { site: SiteStatus }) {
  return (
    <>
      <Empty icon="globe" title={t.sites.none}>
        {t.sites.noneHint}
      </Empty>
      <LeftOut site={site} />
    </>
  );
}

export function Sites({ path }: { path: readonly string[] }) {
  const load = useLive("GET /v1/site", {}, EVERY_MS);
  const isReadOnly = load.data?.read_only;
  useEffect(() => {
    if (isReadOnly !== undefined && isReadOnly !== session().is_read_only) void checkSession();
  }, [isReadOnly]);
  if (path.length > 0) return <NotFound />;
  return (
    <Page
      title={t.frame.sites}
      description={t.sites.about}
      actions={load.data && <Steps site={load.data} />}
    >
      <Loaded load={load}>
        {(site) =>
          site.role === "alone" ? (
            <Alone site={site} />
          ) : (
            <Pair site={site} isOld={load.error !== undefined} />
          )
        }
      </Loaded>
      {load.data?.read_only === false && may("admin:ListSiteConsent") && <Consent isPast />}
      <Manual page="docs/guides/sites.md" />
    </Page>
  );
}
