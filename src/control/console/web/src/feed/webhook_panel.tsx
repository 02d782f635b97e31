// One webhook: how it stands, a test of it, and what gives up its events.
import type { WebhookInfo, WebhookTest } from "api-types";
import { useState } from "preact/hooks";

import { may } from "../api";
import { change } from "../operator/status";
import { Prose } from "../operator/words";
import { go, links } from "../router";
import { t } from "../texts";
import {
  Badge,
  Button,
  Code,
  ErrorBox,
  Facts,
  Menu,
  Name,
  Notice,
  Section,
  When,
  confirm,
  formatCount,
  formatDuration,
  formatPercent,
  proseOf,
  toast,
  useAction,
  visible,
} from "../ui";
import { askWebhook } from "./webhook_form";

export function WebhookState({ webhook }: { webhook: WebhookInfo }) {
  if (webhook.error) return <Badge tone="danger">{t.webhooks.failing}</Badge>;
  if (webhook.waiting > 0) return <Badge tone="info">{t.webhooks.sending}</Badge>;
  if (webhook.buckets.count === 0) return <Badge>{t.webhooks.unused}</Badge>;
  return <Badge tone="ok">{t.webhooks.upToDate}</Badge>;
}

function skip({ name, waiting }: WebhookInfo, event?: number) {
  const isAll = event === undefined;
  return confirm({
    title: isAll ? t.webhooks.skipAllTitle(name) : t.webhooks.skipOneTitle(name),
    body: isAll ? t.webhooks.skipAllBody(waiting) : t.webhooks.skipOneBody(event),
    action: t.webhooks.skip,
    danger: true,
    typeName: isAll ? name : undefined,
    run: async () => {
      const { skipped } = await change("POST /v1/webhooks/skip", { name, event, all: isAll });
      toast(t.webhooks.didSkip(skipped));
    },
  });
}

function remove({ name, waiting, buckets }: WebhookInfo) {
  // Without `force` the server refuses, if something has come that this question does not name.
  const force = waiting > 0 || buckets.count > 0;
  const body = [
    buckets.count > 0 && t.webhooks.removeUsed(buckets.count),
    waiting > 0 && t.webhooks.removeWaiting(waiting),
    !force && t.webhooks.removeUnused,
  ];
  return confirm({
    title: t.webhooks.removeTitle(name),
    body: body.filter(Boolean).join(" "),
    action: t.webhooks.remove,
    danger: true,
    typeName: force ? name : undefined,
    run: async () => {
      await change("POST /v1/webhooks/remove", { name, force });
      go(links.webhooks());
      toast(t.webhooks.removed(name));
    },
  });
}

function TestResult({ test }: { test: WebhookTest }) {
  const { ok, status, body, error, node, node_leads, took_ms } = test;
  return (
    <div class="stack tight">
      <Notice
        alert
        tone={ok ? "ok" : "danger"}
        title={ok ? t.webhooks.testOk : t.webhooks.testFailed}
      >
        {error && (
          <p class="feed-sentence">
            <Prose text={proseOf(error)} />
          </p>
        )}
        <p>
          {ok && t.webhooks.answered(status)} {t.webhooks.sentBy(node, took_ms)}{" "}
          {!node_leads && t.webhooks.notLeader}
        </p>
      </Notice>
      {body && (
        <Code
          titled
          label={t.webhooks.answer}
          text={body}
          shown={body.split(/\r?\n/).map(visible).join("\n")}
        />
      )}
    </div>
  );
}

function Buckets({ buckets: { first, count } }: Pick<WebhookInfo, "buckets">) {
  if (count === 0) return <p class="muted">{t.webhooks.noBuckets}</p>;
  return (
    <div class="row">
      {first.map((bucket) => (
        <a key={bucket} href={links.bucketSettings(bucket, "notifications")}>
          {bucket}
        </a>
      ))}
      {count > first.length && t.browse.andMore(count - first.length)}
    </div>
  );
}

export function WebhookFacts({ webhook }: { webhook: WebhookInfo }) {
  const { name, error, waiting, lost, skipped, last_arrived, oldest_sequence: oldest } = webhook;
  const [tested, setTested] = useState<WebhookTest | undefined>(undefined);
  const test = useAction(async () => {
    setTested(undefined);
    setTested(await change("POST /v1/webhooks/test", { name }));
  });
  const maySkip = may("admin:SkipWebhookEvents") && oldest !== null;
  const items = [
    maySkip && { label: t.webhooks.skipOne, onSelect: () => void skip(webhook, oldest) },
    maySkip && { label: t.webhooks.skipAll, onSelect: () => void skip(webhook) },
    may("admin:DeleteWebhook") && {
      label: t.webhooks.remove,
      danger: true,
      onSelect: () => void remove(webhook),
    },
  ];
  const yesNo = (isSo: boolean) => (isSo ? t.webhooks.yes : t.webhooks.no);
  const age = formatDuration(webhook.oldest_seconds);
  return (
    <>
      <div class="row">
        {may("admin:TestWebhook") && (
          <Button icon="send" busy={test.busy} onClick={() => test.run()}>
            {t.webhooks.test}
          </Button>
        )}
        {may("admin:PutWebhook") && (
          <Button icon="edit" onClick={() => askWebhook(webhook)}>
            {t.owner.change}
          </Button>
        )}
        {items.some(Boolean) && <Menu label={t.webhooks.more} items={items} />}
      </div>
      <ErrorBox error={test.error} />
      {tested && <TestResult test={tested} />}
      {error && (
        <Notice
          tone="warning"
          title={t.webhooks.failingFor(formatDuration(webhook.failing_seconds))}
        >
          <p class="feed-sentence">
            <Prose text={proseOf(error)} />
          </p>
          <p>{t.webhooks.failingHint}</p>
        </Notice>
      )}
      {lost > 0 && (
        <Notice tone="danger" title={t.webhooks.hasLost(lost)}>
          {t.webhooks.lostHint(formatDuration(webhook.seconds_since_loss ?? 0))}
        </Notice>
      )}
      <Facts
        facts={[
          [t.webhooks.state, <WebhookState webhook={webhook} />],
          [t.webhooks.url, <Name wrap text={webhook.url} />],
          [t.webhooks.waiting, waiting > 0 ? t.webhooks.waitingFor(waiting, age) : formatCount(0)],
          webhook.feed_percent > 0 && [
            t.webhooks.room,
            t.webhooks.roomUsed(formatPercent(webhook.feed_percent / 100)),
          ],
          [t.webhooks.delivered, formatCount(webhook.delivered)],
          last_arrived !== null && [t.webhooks.lastArrived, <When time={last_arrived} />],
          skipped > 0 && [t.webhooks.skipped, formatCount(skipped)],
          [t.webhooks.dialect, webhook.dialect === "minio" ? t.webhooks.minio : t.webhooks.aws],
          [t.webhooks.token, yesNo(webhook.has_token)],
          [t.webhooks.signed, yesNo(webhook.is_signed)],
          [t.webhooks.ownCa, yesNo(webhook.has_ca)],
        ]}
      />
      <Section level={3} title={t.frame.buckets}>
        <Buckets buckets={webhook.buckets} />
        <Code titled label={t.webhooks.arn} text={webhook.arn} />
      </Section>
    </>
  );
}
