// The status of the node that serves the page, kept fresh. An old status never passes for the
// present one.
import type { AdminRoutes, Status } from "api-types";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import { RequestError, admin, isDenied, session } from "../api";
import { Store, useStore } from "../store";
import { t } from "../texts";
import {
  ErrorBox,
  Loading,
  Notice,
  classes,
  formatTime,
  sentenceOf,
  useAdmin,
  useLoad,
} from "../ui";
import { dataDirOf } from "./disks/facts";
import { membersOf } from "./facts";
import { ownDataDir } from "./words";

/** As `hamster status -watch`. */
export const EVERY_MS = 2000;
const LATE_MS = 10_000;
const GIVE_UP_MS = 60_000;

/** Counts what these screens have changed: what they show is then read again. */
export const changes = new Store(0);

/** By the last status. */
export const mayHaveBackup = new Store(true);

export async function change<Route extends keyof AdminRoutes>(
  route: Route,
  request: AdminRoutes[Route]["request"],
) {
  try {
    return await admin(route, request);
  } finally {
    changes.set(changes.get() + 1);
  }
}

/** As `useAdmin()`, and it reads again after each `change()`. With `everyMs` it polls, too. */
export function useLive<Route extends keyof AdminRoutes>(
  route: Route,
  request: AdminRoutes[Route]["request"],
  everyMs?: number,
) {
  return useAdmin(route, request, { every: everyMs, refresh: useStore(changes) });
}

function useStatus() {
  const [isLate, setLate] = useState(false);
  const load = useLoad(
    async (signal) => {
      const timer = setTimeout(() => setLate(true), LATE_MS);
      try {
        const limited = AbortSignal.any([signal, AbortSignal.timeout(GIVE_UP_MS)]);
        const status = await admin("GET /v1/status", {}, limited);
        mayHaveBackup.set(status.metadata_backup !== null);
        const own = membersOf(status).find(({ node_id }) => node_id === status.node_id);
        if (own) ownDataDir.set(dataDirOf(own));
        return { status, at: Date.now() };
      } finally {
        clearTimeout(timer);
        if (!signal.aborted) setLate(false);
      }
    },
    [],
    { every: EVERY_MS, refresh: useStore(changes) },
  );
  return { ...load, isLate };
}

function Silence({ error, since }: { error: unknown; since?: number }) {
  const { node, kind } = session();
  const isRefusal = error instanceof RequestError && error.status === 503;
  return (
    <Notice
      alert
      tone="danger"
      title={isRefusal ? t.operator.noStatus(node) : t.operator.noAnswer(node)}
    >
      {since !== undefined && <p>{t.operator.statusOf(formatTime(since, "second"))}</p>}
      {error instanceof RequestError && <p class="lines">{sentenceOf(error)}</p>}
      <p>{isRefusal && kind !== "root" ? t.operator.onlyRoot : t.operator.askAnother}</p>
    </Notice>
  );
}

interface WithStatusProps {
  children: (status: Status, isOld: boolean) => ComponentChildren;
}

export function WithStatus({ children }: WithStatusProps) {
  const { data, error, isLate } = useStatus();
  const isOld = error !== undefined || isLate;
  if (isDenied(error)) return <ErrorBox error={error} />;
  return (
    <>
      {isOld && <Silence error={error} since={data?.at} />}
      {!isOld && !data && <Loading />}
      {data && (
        <div class={classes("operator-parts", isOld && "operator-old")}>
          {children(data.status, isOld)}
        </div>
      )}
    </>
  );
}
