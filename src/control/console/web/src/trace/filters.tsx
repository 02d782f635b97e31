// Which requests are shown. The filter is in the URL, and counts at once.
import { useMemo } from "preact/hooks";

import { type Query, go, useRoute, withQuery } from "../router";
import { t } from "../texts";
import { Field, Input, Select } from "../ui";
import type { Filter } from "./watch";

const STATUSES = ["errors", "all", "403", "404", "4xx", "5xx", "2xx"] as const;
const DURATIONS_MS = [0, 10, 100, 1000, 10000];

/** Only errors at first: among all requests of a busy cluster, a refusal is gone in a moment. */
export function useFilter(): Filter {
  const { user = "", bucket = "", status, slower } = useRoute().query;
  return useMemo(
    () => ({
      user: user.trim(),
      bucket: bucket.trim(),
      status: status === "all" ? "" : (STATUSES.find((one) => one === status) ?? "errors"),
      slower_than_ms: DURATIONS_MS.find((one) => one === Number(slower)) ?? 0,
    }),
    [user, bucket, status, slower],
  );
}

export function Filters({ filter }: { filter: Filter }) {
  const { query } = useRoute();
  const change = (part: Query) => go(withQuery(part), { replace: true });
  return (
    <div class="trace-filters">
      <Field label={t.trace.status}>
        <Select
          value={filter.status || "all"}
          options={STATUSES.map((value) => ({ value, label: t.trace.statuses[value] }))}
          onChange={(status) => change({ status })}
        />
      </Field>
      <Field label={t.trace.userOrRole}>
        <Input value={query.user ?? ""} onChange={(user) => change({ user })} />
      </Field>
      <Field label={t.audit.bucket}>
        <Input value={query.bucket ?? ""} onChange={(bucket) => change({ bucket })} />
      </Field>
      <Field label={t.trace.duration}>
        <Select
          value={`${filter.slower_than_ms}`}
          options={DURATIONS_MS.map((ms) => ({ value: `${ms}`, label: t.trace.atLeast(ms) }))}
          onChange={(slower) => change({ slower, status: query.status ?? "all" })}
        />
      </Field>
    </div>
  );
}
