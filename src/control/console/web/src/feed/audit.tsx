// The audit log: who changed what, and when. Its second tab says how long records are kept.
import { useState } from "preact/hooks";

import { may } from "../api";
import { go, href, links, useRoute, withQuery } from "../router";
import { t } from "../texts";
import { Empty, Menu, Name, NotFound, Page, Table, Tabs, When, formatSentence } from "../ui";
import { askDownload } from "./download";
import { Filters } from "./filters";
import { Keeping } from "./keeping";
import { type FeedRecord, type Question, questionIn } from "./question";
import { RecordPanel } from "./record_panel";
import { Answer, useRecords } from "./records";

export function isAuditInMenu(): boolean {
  return may("admin:SearchAudit", "admin:GetAuditExport");
}

function Search({ question, open }: { question: Question; open?: string }) {
  const [round, setRound] = useState(0);
  const list = useRecords(question, round);
  const linkOf = ({ sequence }: FeedRecord) => withQuery({ record: String(sequence) });
  const empty =
    Object.keys(question).length > 0 ? (
      <Empty icon="search" title={t.audit.noMatch}>
        {t.audit.noMatchHint}
      </Empty>
    ) : (
      <Empty icon="text" title={t.audit.noRecords}>
        {t.audit.noRecordsHint}
      </Empty>
    );
  return (
    <>
      <Filters question={question} onAsk={() => setRound(round + 1)} />
      <Answer list={list} empty={empty}>
        <Table
          lazy
          label={t.audit.records}
          rows={list.rows}
          rowKey={(record) => String(record.sequence)}
          current={open}
          onRowClick={(record) => go(linkOf(record))}
          columns={[
            {
              title: t.audit.what,
              cell: (record) => (
                <a class="feed-sentence" href={linkOf(record)}>
                  {formatSentence(record.sentence)}
                </a>
              ),
            },
            {
              title: t.audit.when,
              width: "16rem",
              narrow: "bare",
              cell: ({ time }) => <When exact time={time} />,
            },
            {
              title: t.audit.client,
              width: "10rem",
              cell: ({ client }) => client && <Name text={client} />,
            },
          ]}
        />
      </Answer>
    </>
  );
}

export function Audit({ path }: { path: readonly string[] }) {
  const { query } = useRoute();
  if (!["", "retention"].includes(path.join("/"))) return <NotFound />;
  const maySearch = may("admin:SearchAudit");
  const isSearch = path.length === 0 && (maySearch || !isAuditInMenu());
  const question = questionIn(query);
  const open = /^\d{1,16}$/.test(query.record ?? "") ? query.record : undefined;
  const tabs = [
    { label: t.audit.records, href: links.audit(), current: isSearch },
    { label: t.audit.keeping, href: href(["audit", "retention"]), current: !isSearch },
  ];
  const download = (
    <Menu
      icon="download"
      items={[
        { label: t.audit.asCsv, onSelect: () => askDownload(question, "csv") },
        { label: t.audit.asJson, onSelect: () => askDownload(question, "json") },
      ]}
    >
      {t.browse.download}
    </Menu>
  );
  return (
    <Page
      title={t.frame.audit}
      description={t.audit.about}
      actions={isSearch && maySearch && download}
    >
      {maySearch && <Tabs label={t.frame.audit} tabs={tabs} />}
      {!isAuditInMenu() ? (
        <Empty icon="lock" title={t.audit.notYours}>
          {t.errors.denied}
        </Empty>
      ) : isSearch ? (
        <Search question={question} open={open} />
      ) : (
        <Keeping />
      )}
      {isSearch && maySearch && open && <RecordPanel sequence={Number(open)} />}
    </Page>
  );
}
