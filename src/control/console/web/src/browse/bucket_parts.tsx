// What the list of buckets and the browser both show of a bucket.
import type { CallAnswer } from "../api";
import { links } from "../router";
import { t } from "../texts";
import { Badge, Icon, Name } from "../ui";

export type BucketCard = CallAnswer<"buckets">["buckets"][number];

export function PublicBadge() {
  return (
    <Badge tone="warning" icon="globe">
      {t.browse.isPublic}
    </Badge>
  );
}

export function BucketBadges({ card }: { card: BucketCard }) {
  return (
    <>
      {card.versioning === "enabled" && <Badge icon="history">{t.browse.versioned}</Badge>}
      {card.versioning === "suspended" && <Badge icon="pause">{t.browse.suspended}</Badge>}
      {card.is_protected && (
        <Badge tone="ok" icon="shield">
          {t.protection.isProtected}
        </Badge>
      )}
      {card.has_lock && (
        <Badge tone="info" icon="lock">
          {t.browse.objectLock}
        </Badge>
      )}
      {card.is_write_overdue && (
        <Badge tone="warning" icon="clock">
          {t.browse.writeOverdue}
        </Badge>
      )}
      {card.is_public && <PublicBadge />}
    </>
  );
}

/** Where a user who may not list `prefix` can go below it. */
export function entrancesOf(card: BucketCard, prefix: string): string[] {
  return [...card.prefixes, ...card.unlisted_prefixes].filter((one) => one !== prefix).sort();
}

export function EntranceLink({ bucket, prefix }: { bucket: string; prefix: string }) {
  return (
    <a class="row nowrap" href={links.bucket(bucket, prefix)}>
      <Icon class="browse-folder" name="folder" />
      <Name text={prefix} />
    </a>
  );
}
