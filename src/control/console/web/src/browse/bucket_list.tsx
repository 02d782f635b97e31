// The buckets that the user may see or use.
import { useCallback } from "preact/hooks";

import { call, session } from "../api";
import { NewBucket } from "../owner";
import { go, links, useRoute, withQuery } from "../router";
import { t } from "../texts";
import {
  Button,
  Code,
  type Column,
  Empty,
  ErrorBox,
  Icon,
  LinkButton,
  Loading,
  Name,
  Page,
  Table,
  When,
  formatBytes,
  formatCount,
  openDialog,
  visible,
} from "../ui";
import { BucketBadges, type BucketCard, EntranceLink, entrancesOf } from "./bucket_parts";
import { Filter } from "./filter";
import { FirstSteps } from "./first_steps";
import { askPath } from "./go_to";
import { useLast } from "./last";
import { usePages } from "./pages";

const BUCKETS_OF_PAGE = 100;
const MOST_ENTRANCES_SHOWN = 3;

/** Who can enter at one place only goes straight there. */
function linkOf(card: BucketCard): string {
  const [first, second] = entrancesOf(card, "");
  const isOnly = second === undefined && !card.unlisted_prefixes.includes("");
  return links.bucket(card.name, isOnly ? first : undefined);
}

function NameCell({ card }: { card: BucketCard }) {
  const entrances = entrancesOf(card, "");
  const more = entrances.length - MOST_ENTRANCES_SHOWN;
  return (
    <>
      <div class="row">
        <a class="row nowrap" href={linkOf(card)}>
          <Icon class="browse-folder" name="bucket" />
          <Name text={card.name} />
        </a>
        <BucketBadges card={card} />
        {!card.may_list && entrances.length === 0 && (
          <span class="muted small">{t.browse.notListable}</span>
        )}
      </div>
      {entrances.length > 0 && (
        <div class="browse-entrances row small">
          {entrances.slice(0, MOST_ENTRANCES_SHOWN).map((prefix) => (
            <EntranceLink bucket={card.name} prefix={prefix} />
          ))}
          {more > 0 && <span class="muted">{t.browse.andMore(more)}</span>}
        </div>
      )}
    </>
  );
}

function columnsFor(cards: readonly BucketCard[]): (Column<BucketCard> | false)[] {
  /** Left out if the user may know it of no bucket. */
  const figure = (
    column: Omit<Column<BucketCard>, "cell">,
    valueOf: (card: BucketCard) => number | undefined,
    show: (value: number) => ReturnType<Column<BucketCard>["cell"]>,
  ) =>
    cards.some((card) => valueOf(card) !== undefined) && {
      ...column,
      sortBy: (card: BucketCard) => valueOf(card) ?? -1,
      cell: (card: BucketCard) => {
        const value = valueOf(card);
        return value === undefined ? null : show(value);
      },
    };
  return [
    { title: t.ui.name, sortBy: (card) => card.name, cell: (card) => <NameCell card={card} /> },
    figure(
      { title: t.browse.files, width: "8rem", align: "end" },
      (card) => card.usage?.objects,
      formatCount,
    ),
    figure(
      { title: t.browse.size, width: "7.5rem", align: "end" },
      (card) => card.usage?.bytes,
      formatBytes,
    ),
    figure(
      { title: t.browse.lastWrite, width: "9.5rem", narrow: "hidden" },
      (card) => card.last_write_ms,
      (ms) => <When time={ms} />,
    ),
    figure(
      { title: t.browse.created, width: "9.5rem", narrow: "hidden" },
      (card) => card.created_ms,
      (ms) => <When time={ms} />,
    ),
  ];
}

function NoBuckets({ seesAll }: { seesAll: boolean }) {
  return (
    <Empty icon="bucket" title={seesAll ? t.browse.noBuckets : t.browse.noBucketsForYou}>
      <div class="stack">
        <p>{seesAll ? t.browse.noBucketsHint : t.browse.noBucketsForYouHint}</p>
        {!seesAll && <Code label={t.browse.yourName} text={session().arn} />}
      </div>
    </Empty>
  );
}

export function BucketList() {
  const filter = useRoute().query.filter || undefined;
  const read = useCallback(
    async (cursor: string | undefined, signal: AbortSignal) => {
      const page = await call("buckets", { filter, cursor, limit: BUCKETS_OF_PAGE }, signal);
      return { ...page, rows: page.buckets };
    },
    [filter],
  );
  const list = usePages(read, BUCKETS_OF_PAGE);
  const { rows, isComplete, busy } = list;
  const rights = useLast(list.pages[0]);
  const isAll = isComplete && filter === undefined;
  const isBlank = isAll && rows.length === 0;
  const isOwner = rights?.sees_all && rights.may_create;
  const isUnused = isAll && isOwner && rows.every((card) => card.usage?.objects === 0);

  const actions = (
    <>
      <Button onClick={() => askPath()}>{t.browse.openByName}</Button>
      {rights?.may_create && !(isBlank && isUnused) && (
        <Button
          kind="primary"
          icon="plus"
          onClick={() => void openDialog((close) => <NewBucket onClose={close} />)}
        >
          {t.browse.newBucket}
        </Button>
      )}
    </>
  );
  const settings = (card: BucketCard) =>
    card.versioning !== undefined && (
      <LinkButton
        icon="settings"
        label={t.browse.settingsOf(card.name)}
        href={links.bucketSettings(card.name)}
      />
    );
  return (
    <Page title={t.browse.buckets} actions={actions}>
      {rights && !isBlank && (
        <div class="row">
          <Filter
            label={t.browse.filterBuckets}
            value={filter}
            linkWith={(text) => withQuery({ filter: text })}
          />
        </div>
      )}
      <ErrorBox error={list.error} title={t.browse.bucketsFailed} retry={list.retry} />
      {rows.length > 0 && (
        <Table
          lazy
          label={t.browse.buckets}
          rows={rows}
          rowKey={(card) => card.name}
          columns={columnsFor(rows)}
          sort={{ by: t.ui.name }}
          onRowClick={(card) => go(linkOf(card))}
          actions={rows.some((card) => card.versioning !== undefined) ? settings : undefined}
        />
      )}
      {busy && rows.length === 0 && <Loading />}
      {!isComplete && list.pages.length > 0 && (
        <div class="browse-more row">
          <span class="muted">{t.browse.moreBuckets(rows.length)}</span>
          <Button busy={busy} onClick={list.more}>
            {t.browse.loadMore}
          </Button>
        </div>
      )}
      {isComplete && filter !== undefined && rows.length === 0 && (
        <Empty icon="search" title={t.browse.noBucketMatches(visible(filter))} />
      )}
      {isUnused ? (
        <FirstSteps primary={isBlank} />
      ) : (
        isBlank && <NoBuckets seesAll={!!rights?.sees_all} />
      )}
    </Page>
  );
}
