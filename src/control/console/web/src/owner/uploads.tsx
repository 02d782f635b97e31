// The unfinished uploads of a bucket, page by page, and discarding them.
import { useState } from "preact/hooks";

import { s3, unless } from "../api";
import { links, useRoute, withQuery } from "../router";
import { t } from "../texts";
import {
  Button,
  Empty,
  LinkButton,
  Loaded,
  Name,
  Section,
  Table,
  When,
  confirm,
  toast,
  useLoad,
} from "../ui";
import { addRule } from "./lifecycle_form";
import type { Scope } from "./scope";

const PAGE = "200";

export function Uploads({ scope }: { scope: Scope }) {
  const { bucket, round, info } = scope;
  const { after, id } = useRoute().query;
  const [chosen, setChosen] = useState(new Set<string>());
  const load = useLoad(
    async (signal) => {
      const query = {
        uploads: "",
        "max-uploads": PAGE,
        "key-marker": after,
        "upload-id-marker": id,
      };
      const page = (await s3({ method: "GET", bucket, query, signal })).xml;
      const uploads = page.all("Upload").map((one) => ({
        key: one.text("Key"),
        id: one.text("UploadId"),
        begun: one.text("Initiated"),
      }));
      const next = page.flag("IsTruncated") && {
        after: page.text("NextKeyMarker"),
        id: page.text("NextUploadIdMarker"),
      };
      return { uploads, next };
    },
    [bucket, after, id],
    { refresh: round },
  );
  const picked = load.data?.uploads.filter((upload) => chosen.has(upload.id)) ?? [];
  const run = async () => {
    try {
      for (const { key, id: uploadId } of picked) {
        await unless(s3({ method: "DELETE", bucket, key, query: { uploadId } }), "NoSuchUpload");
      }
      toast(t.owner.discarded(picked.length));
    } finally {
      scope.changed();
    }
  };
  const discard = () =>
    confirm({
      title: t.owner.askDiscard(picked.length),
      body: t.owner.discardMeans,
      action: t.owner.discard,
      danger: true,
      run,
    });
  const actions = (
    <>
      {info.may.lifecycle.read && info.may.lifecycle.write && (
        <Button onClick={() => void addRule(scope, { uploadDays: 7 })}>
          {t.owner.discardByRule}
        </Button>
      )}
      <Button kind="danger" disabled={picked.length === 0} onClick={() => void discard()}>
        {t.owner.discardChosen}
      </Button>
    </>
  );
  return (
    <Section title={t.owner.uploads} description={t.owner.uploadsMean} actions={actions}>
      <Loaded load={load}>
        {({ uploads, next }) => (
          <>
            <Table
              label={t.owner.uploads}
              rows={uploads}
              rowKey={(upload) => upload.id}
              rowName={(upload) => upload.key}
              selection={{ keys: chosen, onChange: setChosen }}
              empty={
                <Empty icon="upload" title={after ? t.owner.noMoreUploads : t.owner.noUploads} />
              }
              columns={[
                {
                  title: t.owner.file,
                  cell: ({ key }) => <Name text={key} />,
                  sortBy: ({ key }) => key,
                },
                {
                  title: t.owner.begun,
                  cell: ({ begun }) => <When time={begun} />,
                  sortBy: ({ begun }) => begun,
                  width: "11rem",
                },
              ]}
            />
            <div class="row">
              {after && (
                <LinkButton href={links.bucketSettings(bucket, "uploads")}>
                  {t.owner.firstPage}
                </LinkButton>
              )}
              {next && <LinkButton href={withQuery(next)}>{t.owner.nextPage}</LinkButton>}
            </div>
          </>
        )}
      </Loaded>
    </Section>
  );
}
