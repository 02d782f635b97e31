// The list of destinations, with a test and the removal of each.
import type { AlertInfo } from "api-types";

import { admin, may } from "../api";
import { change, useLive } from "../operator/status";
import { Manual } from "../operator/words";
import { t } from "../texts";
import {
  Badge,
  Button,
  Empty,
  Loaded,
  Menu,
  Name,
  Page,
  Table,
  When,
  basedOn,
  confirm,
  sentenceOf,
  toast,
  visible,
} from "../ui";
import { askDestination } from "./add";

const EVERY_MS = 3000;

function test({ name, kind, url }: AlertInfo) {
  return confirm({
    title: t.alerts.testTitle(name),
    body: (kind === "heartbeat" ? t.alerts.testHeartbeatBody : t.alerts.testBody)(visible(url)),
    action: t.webhooks.test,
    run: async () => {
      const { has_arrived, error } = await change("POST /v1/alerts/test", { name });
      if (!has_arrived) throw new Error(t.alerts.testFailed(sentenceOf(error)));
      toast(t.alerts.testArrived(name));
    },
  });
}

function remove(destination: AlertInfo) {
  const { name, kind, url } = destination;
  // Somebody else may give the name to another URL while the question is open.
  const isUnchanged = basedOn<AlertInfo>({
    seen: destination,
    read: async () => (await admin("GET /v1/alerts", {})).alerts.find((one) => one.name === name),
    fields: ["kind", "format", "url"],
  });
  return confirm({
    title: t.alerts.removeTitle(name),
    body: (kind === "heartbeat" ? t.alerts.removeHeartbeatBody : t.alerts.removeBody)(visible(url)),
    action: t.webhooks.remove,
    danger: true,
    run: async () => {
      await isUnchanged();
      await change("POST /v1/alerts/remove", { name });
      toast(t.alerts.removed(name));
    },
  });
}

function Actions({ destination }: { destination: AlertInfo }) {
  const { name, source } = destination;
  const items = [
    may("admin:TestAlert") && {
      label: t.webhooks.test,
      onSelect: () => void test(destination),
    },
    may("admin:DeleteAlert") &&
      source === "stored" && {
        label: t.webhooks.remove,
        danger: true,
        onSelect: () => void remove(destination),
      },
  ];
  return items.some(Boolean) && <Menu label={t.alerts.actionsFor(name)} items={items} />;
}

function NameCell({ destination: { name, url, source, error } }: { destination: AlertInfo }) {
  return (
    <>
      <div class="row">
        <Name text={name} />
        {error && <Badge tone="danger">{t.webhooks.failing}</Badge>}
      </div>
      <div class="muted small">
        <Name text={url} />
      </div>
      {source === "node" && <div class="muted small">{t.alerts.ofNode}</div>}
      {error && <div class="small toned tone-danger feed-sentence">{sentenceOf(error)}</div>}
    </>
  );
}

function DestinationTable({ destinations }: { destinations: readonly AlertInfo[] }) {
  return (
    <Table
      label={t.frame.alerts}
      rows={destinations}
      rowKey={({ name }) => name}
      empty={
        <Empty icon="bell" title={t.alerts.nobodyIsTold}>
          <p>{t.alerts.nobodyIsToldHint}</p>
          <Manual page="docs/guides/alerts.md" />
        </Empty>
      }
      actions={(destination) => <Actions destination={destination} />}
      columns={[
        { title: t.ui.name, cell: (destination) => <NameCell destination={destination} /> },
        {
          title: t.alerts.gets,
          width: "11rem",
          cell: ({ kind, format }) =>
            kind === "heartbeat" ? t.alerts.heartbeat : t.alerts.alarmsAs(format),
        },
        {
          title: t.alerts.lastDelivery,
          width: "10rem",
          cell: ({ delivered, kind }) =>
            delivered ? (
              <When time={delivered} />
            ) : (
              <span class="muted">
                {kind === "heartbeat" ? t.alerts.noHeartbeatYet : t.alerts.noAlertYet}
              </span>
            ),
        },
      ]}
    />
  );
}

export function Alerts() {
  const load = useLive("GET /v1/alerts", {}, EVERY_MS);
  const add = load.hasData && may("admin:PutAlert") && (
    <Button kind="primary" icon="plus" onClick={askDestination}>
      {t.alerts.add}
    </Button>
  );
  return (
    <Page title={t.frame.alerts} description={t.alerts.about} actions={add}>
      <Loaded load={load} failed={t.alerts.notListed}>
        {({ alerts }) => <DestinationTable destinations={alerts} />}
      </Loaded>
    </Page>
  );
}
