// The server refuses to read the feed until all nodes are upgraded. That is no failure.
import type { ComponentChildren } from "preact";

import { RequestError } from "../api";
import { Manual, Prose } from "../operator/words";
import { t } from "../texts";
import { Empty, type Load, Loaded, proseOf } from "../ui";

/** Of an operation that only reads, and has no other conflict. */
export function isBeforeUpgrade(error: unknown): boolean {
  return error instanceof RequestError && error.status === 409;
}

export function NotUpgraded({ error }: { error: unknown }) {
  return (
    <Empty icon="arrowUp" title={t.audit.notUpgraded}>
      <p>
        <Prose text={proseOf(error)} />
      </p>
      <Manual page="docs/guides/upgrades.md" />
    </Empty>
  );
}

interface FeedLoadedProps<T> {
  load: Load<T>;
  failed?: string;
  children: (data: T) => ComponentChildren;
}

export function FeedLoaded<T>(props: FeedLoadedProps<T>) {
  const { error } = props.load;
  return isBeforeUpgrade(error) ? <NotUpgraded error={error} /> : <Loaded {...props} />;
}
