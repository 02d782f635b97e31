// Moving in from another store: its buckets, and the users of a MinIO.
import "./importing.css";

import type { ImportJob } from "api-types";

import { may } from "../api";
import { useLive } from "../operator/status";
import { Manual } from "../operator/words";
import { go, links, useRoute } from "../router";
import { t } from "../texts";
import { Empty, Loaded, Name, NotFound, Page, Section, Table, Tabs, When } from "../ui";
import { StateBadge, copiedOf, titleOf } from "./facts";
import { JobPage } from "./job";
import { MinioUsers } from "./minio_users";
import { EVERY_MS, Running } from "./running";
import { SourceForm } from "./source_form";

function Earlier({ jobs }: { jobs: ImportJob[] }) {
  return (
    <Section title={t.imports.earlier}>
      <Table
        label={t.imports.earlier}
        rows={jobs}
        rowKey={({ number }) => String(number)}
        onRowClick={({ number }) => go(links.imports(String(number)))}
        columns={[
          {
            title: t.ui.name,
            cell: (job) => (
              <>
                <a href={links.imports(String(job.number))}>{titleOf(job)}</a>
                <div class="muted small">
                  <Name text={job.url} />
                </div>
              </>
            ),
          },
          {
            title: t.imports.outcome,
            narrow: "bare",
            width: "9rem",
            cell: (job) => <StateBadge job={job} />,
          },
          { title: t.imports.began, width: "9rem", cell: ({ began }) => <When time={began} /> },
          {
            title: t.imports.copied,
            width: "13rem",
            align: "end",
            cell: (job) => !job.dry_run && copiedOf(job.counts),
          },
        ]}
      />
    </Section>
  );
}

function Overview() {
  const { again } = useRoute().query;
  const load = useLive("GET /v1/imports", {}, 2 * EVERY_MS);
  return (
    <Loaded load={load} failed={t.imports.notListed}>
      {({ imports }) => {
        const running = imports.find(({ state }) => state === "running");
        const ended = imports.filter((job) => job !== running);
        const before = imports.find(({ number }) => String(number) === again);
        return (
          <>
            {running && <Running linked job={running} />}
            {!running && may("admin:Import") && <SourceForm key={again} before={before} />}
            {imports.length === 0 && !may("admin:Import") && (
              <Empty icon="download" title={t.imports.none} />
            )}
            {ended.length > 0 && <Earlier jobs={ended} />}
          </>
        );
      }}
    </Loaded>
  );
}

export function Imports({ path: [first, ...rest] }: { path: readonly string[] }) {
  if (rest.length > 0) return <NotFound />;
  if (first && /^[1-9]\d{0,14}$/.test(first)) return <JobPage key={first} number={Number(first)} />;
  if (first !== undefined && first !== "users") return <NotFound />;
  const isUsers = first === "users" || (!may("admin:GetImport") && may("admin:ImportUsers"));
  const tabs = [
    { label: t.frame.buckets, href: links.imports(), current: !isUsers },
    { label: t.minio.title, href: links.imports("users"), current: isUsers },
  ];
  return (
    <Page narrow title={t.frame.import} description={t.imports.about}>
      {may("admin:GetImport") && may("admin:ImportUsers") && (
        <Tabs label={t.frame.import} tabs={tabs} />
      )}
      {isUsers ? <MinioUsers /> : <Overview />}
      <Manual page="docs/guides/import.md" />
    </Page>
  );
}
