// The notice that an alarm would reach nobody. Only who can change that is shown it.
import type { Status } from "api-types";

import { admin, may } from "../api";
import { links } from "../router";
import { t } from "../texts";
import { LinkButton, Notice, useLoad } from "../ui";

export function NobodyIsTold({ status }: { status: Status }) {
  if (status.alert_destinations !== 0 || !may("admin:ListAlerts") || !may("admin:PutAlert"))
    return null;
  const setUp = (
    <LinkButton small href={links.alerts()}>
      {t.alerts.setUp}
    </LinkButton>
  );
  return (
    <Notice icon="bell" title={t.alerts.nobodyIsTold} actions={setUp}>
      {t.alerts.nobodyIsToldHint}
    </Notice>
  );
}

/** For a screen that has no status. It shows nothing if that cannot be read. */
export function NobodyIsToldHere() {
  const { data } = useLoad<Status | undefined>(
    async (signal) => (may("admin:GetStatus") ? admin("GET /v1/status", {}, signal) : undefined),
    [],
  );
  return data ? <NobodyIsTold status={data} /> : null;
}
