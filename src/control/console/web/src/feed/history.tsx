// Who did what to one file, as far back as the feed reaches.
import { links } from "../router";
import { t } from "../texts";
import { Empty, LinkButton, Table, When, formatSentence } from "../ui";
import { Answer, useRecords } from "./records";

interface FileHistoryProps {
  bucket: string;
  fileKey: string;
  /** Grows when the file may have changed. */
  changes: number;
}

export function FileHistory({ bucket, fileKey: key, changes }: FileHistoryProps) {
  const list = useRecords({ bucket, key }, changes);
  const linkOf = (sequence: number) => links.audit({ bucket, key, record: String(sequence) });
  return (
    <>
      <Answer list={list} empty={<Empty icon="history" title={t.audit.noHistory} />}>
        <Table
          label={t.audit.history}
          rows={list.rows}
          rowKey={(record) => String(record.sequence)}
          columns={[
            {
              title: t.audit.what,
              cell: (record) => (
                <a class="feed-sentence" href={linkOf(record.sequence)}>
                  {formatSentence(record.sentence, t.audit.thisFile)}
                </a>
              ),
            },
            { title: t.audit.when, narrow: "bare", cell: ({ time }) => <When exact time={time} /> },
          ]}
        />
      </Answer>
      {list.rows.length > 0 && (
        <div>
          <LinkButton small href={links.audit({ bucket, key })}>
            {t.audit.openInLog}
          </LinkButton>
        </div>
      )}
    </>
  );
}
