// The buckets of the first site: those that follow, and those that do not.
import type { SiteStatus } from "api-types";

import { may } from "../api";
import { EVERY_MS, change, useLive } from "../operator/status";
import { LinkTable } from "../replication/link_table";
import { links } from "../router";
import { t } from "../texts";
import {
  Badge,
  Button,
  Empty,
  Field,
  Input,
  Loaded,
  Menu,
  Name,
  Section,
  Table,
  confirm,
  openDialog,
  openForm,
} from "../ui";
import { Comparison } from "./comparison";

function askLeaveOut(name: string): void {
  openForm({
    title: t.sites.leaveOutOne,
    description: t.sites.leaveOutMeans,
    submit: t.sites.leaveOut,
    initial: { bucket: name },
    fields: ({ field }) => (
      <Field label={t.sites.bucket}>
        <Input required {...field("bucket")} />
      </Field>
    ),
    onSubmit: ({ bucket }) => change("POST /v1/site/leave-out", { bucket: bucket.trim() }),
  });
}

function askTakeIn(bucket: string): void {
  void confirm({
    title: t.sites.askTakeIn(bucket),
    body: t.sites.takeInMeans,
    action: t.sites.takeIn,
    run: () => change("POST /v1/site/leave-out", { bucket, off: true }),
  });
}

export function LeftOut({ site }: { site: SiteStatus }) {
  const steers = may("admin:LeaveOutOfSite");
  const rows = [...new Set([...site.unversioned_names, ...site.left_out])];
  const isChosen = (name: string) => site.left_out.includes(name);
  const menuOf = (name: string) => (
    <Menu
      label={t.owner.actionsFor(name)}
      items={[
        isChosen(name)
          ? { label: t.sites.takeIn, onSelect: () => askTakeIn(name) }
          : { label: t.sites.leaveOut, onSelect: () => askLeaveOut(name) },
      ]}
    />
  );
  return (
    <Section
      title={t.sites.notCopied}
      description={t.sites.notCopiedAbout}
      actions={steers && <Button onClick={() => askLeaveOut("")}>{t.sites.leaveOutOne}</Button>}
    >
      {rows.length > 0 && (
        <Table
          label={t.sites.notCopied}
          rows={rows}
          rowKey={(name) => name}
          actions={steers ? menuOf : undefined}
          columns={[
            {
              title: t.sites.bucket,
              cell: (name) => (
                <a href={links.bucketSettings(name)}>
                  <Name text={name} />
                </a>
              ),
            },
            {
              title: t.replication.state,
              narrow: "bare",
              width: "10rem",
              cell: (name) =>
                isChosen(name) ? (
                  <Badge>{t.sites.leftOut}</Badge>
                ) : (
                  <Badge tone="warning">{t.sites.unversioned}</Badge>
                ),
            },
          ]}
        />
      )}
    </Section>
  );
}

export function Buckets({ remote }: { remote: string }) {
  const load = useLive("POST /v1/replication", {}, EVERY_MS);
  const rows = load.data?.links.filter((link) => link.remote === remote) ?? [];
  const compare = () => openDialog((close) => <Comparison links={rows} onClose={close} />);
  return (
    <Section
      title={t.sites.copied}
      actions={rows.length > 0 && <Button onClick={() => void compare()}>{t.sites.compare}</Button>}
    >
      <Loaded load={load} failed={t.replication.notListed}>
        {() => <LinkTable rows={rows} empty={<Empty title={t.sites.noBuckets} />} />}
      </Loaded>
    </Section>
  );
}
