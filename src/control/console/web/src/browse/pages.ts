// A list that the server gives page by page. A page may be empty: only a missing cursor is the end.
// The pages that are held always follow each other from the first on.
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";

import { Store, useStore } from "../store";

export interface Page {
  rows: readonly unknown[];
  cursor?: string;
}

type Read<P> = (cursor: string | undefined, signal: AbortSignal) => Promise<P>;

// A search that finds little pauses after so many requests, until the user wants more.
const MOST_REQUESTS_UNASKED = 4;

const rowsIn = (pages: readonly Page[]) => pages.reduce((sum, page) => sum + page.rows.length, 0);
const isWhole = (pages: readonly Page[]) => pages.length > 0 && !pages.at(-1)?.cursor;

class Pager<P extends Page> {
  readonly state = new Store<{ pages: readonly P[]; busy: boolean; error?: unknown }>({
    pages: [],
    busy: true,
  });
  private running: AbortController | undefined;
  private isOutdated = false;
  /** Does again what has failed. */
  retry = () => this.begin();

  constructor(
    private readonly read: Read<P>,
    private readonly pageSize: number,
    private readonly requestsUnasked: number,
  ) {}

  begin(): void {
    this.add(this.pageSize, this.requestsUnasked);
  }

  /** Appends pages until they have brought so many rows. */
  add(rows: number, requests = Infinity): void {
    this.retry = () => this.add(rows, requests);
    const had = this.state.get().pages;
    this.state.set({ pages: had, busy: true });
    void this.run(async (signal) => {
      const added: P[] = [];
      let pages = had;
      while (!isWhole(pages) && added.length < requests && rowsIn(added) < rows) {
        added.push(await this.read(pages.at(-1)?.cursor, signal));
        signal.throwIfAborted();
        pages = [...had, ...added];
        this.state.set({ pages, busy: true });
      }
      return pages;
    });
  }

  /** Reads anew as far as it has read. The old rows stay until all new ones are there. */
  refresh(): void {
    this.isOutdated = this.running !== undefined;
    if (this.isOutdated) return;
    const had = this.state.get().pages;
    if (had.length === 0) return this.begin();
    this.retry = () => this.refresh();
    void this.run(async (signal) => {
      const pages: P[] = [];
      const most = had.length + (isWhole(had) && had.length > 1 ? 1 : 0);
      while (!isWhole(pages) && pages.length < most) {
        pages.push(await this.read(pages.at(-1)?.cursor, signal));
      }
      return pages;
    });
  }

  stop(): void {
    this.running?.abort();
    this.running = undefined;
    this.state.set({ pages: this.state.get().pages, busy: false });
  }

  private async run(work: (signal: AbortSignal) => Promise<readonly P[]>): Promise<void> {
    if (this.running) this.isOutdated = true; // it was a refresh
    this.running?.abort();
    const { signal } = (this.running = new AbortController());
    const outcome = await work(signal).then(
      (pages) => ({ pages }),
      (error: unknown) => ({ pages: this.state.get().pages, error }),
    );
    if (signal.aborted) return;
    this.running = undefined;
    this.state.set({ ...outcome, busy: false });
    if (this.isOutdated && !("error" in outcome)) this.refresh();
  }
}

export interface Pages<P extends Page> {
  pages: readonly P[];
  rows: readonly P["rows"][number][];
  isComplete: boolean;
  /** Not while it refreshes. */
  busy: boolean;
  error: unknown;
  more: () => void;
  all: () => void;
  stop: () => void;
  retry: () => void;
}

/** Another `read` is another list. When `refresh` changes, it is read anew. */
export function usePages<P extends Page>(
  read: Read<P>,
  pageSize: number,
  refresh?: unknown,
  requestsUnasked = MOST_REQUESTS_UNASKED,
): Pages<P> {
  const pager = useMemo(
    () => new Pager(read, pageSize, requestsUnasked),
    [read, pageSize, requestsUnasked],
  );
  const begun = useRef<Pager<P> | undefined>(undefined);
  useLayoutEffect(() => {
    if (begun.current === pager) pager.refresh();
    else pager.begin();
    begun.current = pager;
  }, [pager, refresh]);
  useLayoutEffect(() => () => pager.stop(), [pager]);
  const { pages, busy, error } = useStore(pager.state);
  return {
    pages,
    rows: useMemo(() => pages.flatMap((page) => page.rows), [pages]),
    isComplete: isWhole(pages),
    busy,
    error,
    more: () => pager.add(pageSize),
    all: () => pager.add(Infinity),
    stop: () => pager.stop(),
    retry: () => pager.retry(),
  };
}
