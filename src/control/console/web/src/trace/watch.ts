// Watches the requests of all nodes. It goes on in a hidden tab, because the user repeats the request
// elsewhere. What was seen is still there after a visit to the user or the policy.
import { useEffect, useState } from "preact/hooks";

import { type AdminAnswer, RequestError, admin, isDenied, may, session, sleep } from "../api";
import { Store, useStore } from "../store";

type News = AdminAnswer<"POST /v1/trace">;
export type Traced = News["requests"][number] & { id: string };

export interface Filter {
  user: string;
  bucket: string;
  status: string;
  slower_than_ms: number;
}

interface Seen {
  watcher: string;
  /** The newest first. */
  rows: readonly Traced[];
  cursor: string;
  dropped: number;
  interrupted: readonly string[];
}

export const MOST_ROWS = 1000;
const EVERY_MS = 1000;
const NOTHING = { rows: [], dropped: 0, interrupted: [] };

const seen = new Store<Seen>({ ...NOTHING, watcher: "", cursor: "" });
let counted = 0;

function seenBy(watcher: string, last: Seen): Seen {
  return last.watcher === watcher ? last : { ...NOTHING, watcher, cursor: "" };
}

function withNews(old: Seen, news: News): Seen {
  const rows = news.requests.map((one) => ({ ...one, id: `${one.request_id}-${++counted}` }));
  return {
    watcher: old.watcher,
    rows: rows.length > 0 ? [...rows.reverse(), ...old.rows].slice(0, MOST_ROWS) : old.rows,
    cursor: news.cursor,
    dropped: old.dropped + news.dropped,
    interrupted: [...new Set([...old.interrupted, ...news.interrupted])],
  };
}

/** As the nodes filter. For the rows that came under another filter. */
export function matches(row: Traced, { user, bucket, status, slower_than_ms }: Filter): boolean {
  const hasStatus =
    status === "errors" ? row.status >= 400 : `${row.status}`.startsWith(status.replace("xx", ""));
  return (
    hasStatus &&
    row.duration_us >= slower_than_ms * 1000 &&
    (!user || row.user === user || row.role === user) &&
    (!bucket || row.bucket === bucket || row.source.startsWith(`${bucket}/`))
  );
}

export function clearSeen(): void {
  seen.set({ ...seen.get(), ...NOTHING });
}

export function useWatch(filter: Filter, isPaused: boolean) {
  const watcher = may("admin:TraceRequests") ? session().name : "";
  const [last, setLast] = useState<{ news?: News; error?: unknown }>({});
  useEffect(() => {
    if (isPaused) return;
    const watching = new AbortController();
    const { signal } = watching;
    const follow = async () => {
      for (;;) {
        try {
          const { cursor } = seenBy(watcher, seen.get());
          const news = await admin("POST /v1/trace", { ...filter, cursor }, signal);
          signal.throwIfAborted();
          seen.set(withNews(seenBy(watcher, seen.get()), news));
          setLast({ news });
        } catch (error) {
          signal.throwIfAborted();
          setLast({ error });
          if (isDenied(error) || (error instanceof RequestError && error.status === 400)) return;
        }
        await sleep(EVERY_MS, signal);
      }
    };
    follow().catch(() => undefined); // it was aborted
    return () => {
      watching.abort();
      setLast({});
    };
  }, [filter, isPaused, watcher]);
  return { ...seenBy(watcher, useStore(seen)), ...last };
}
