// Beginning an import. The secret key is only in this page's memory, and only from a dry run until
// the import starts: the server forgets it when a run ends.
import type { ImportJob } from "api-types";
import { useState } from "preact/hooks";

import { change } from "../operator/status";
import { go, links } from "../router";
import { t } from "../texts";
import {
  Button,
  Card,
  Disclosure,
  ErrorBox,
  Field,
  Form,
  Input,
  Notice,
  confirm,
  useAction,
} from "../ui";
import { AddressAndKeys, LimitField, NO_STORE, type OtherStore, RareFields } from "./store_fields";

interface Source {
  store: OtherStore;
  buckets: string[];
  parallel: number;
}

/** Of the run that this page has begun last. */
let typed: { number: number; source: Source } | undefined;

/** As far as it is known. The limit may have been changed while it ran. */
export function sourceOf(job: ImportJob): Source {
  const known = typed?.number === job.number ? typed.source.store : NO_STORE;
  const store = { ...known, url: job.url, limit: job.limit_bytes_per_s };
  return { store, buckets: job.buckets, parallel: job.parallel };
}

async function begin(source: Source, isDryRun: boolean): Promise<void> {
  const { store, buckets, parallel } = source;
  const { number } = await change("POST /v1/imports/begin", {
    url: store.url.trim(),
    access_key_id: store.accessKey.trim(),
    secret_access_key: store.secretKey.trim(),
    region: store.region.trim(),
    ca: store.ca.trim(),
    is_virtual_hosted: store.isVirtualHosted,
    limit_bytes_per_s: store.limit,
    buckets,
    parallel,
    dry_run: isDryRun,
  });
  typed = { number, source: isDryRun ? source : { ...source, store: { ...store, secretKey: "" } } };
  go(links.imports(String(number)));
}

export function askStart(source: Source, warning?: string): Promise<boolean> {
  return confirm({
    title: t.imports.askStart,
    body: (
      <div class="stack tight">
        <p>{t.imports.startMeans}</p>
        <p>{t.imports.locksAreReal}</p>
        {warning && (
          <Notice tone="warning" title={t.imports.fitsNot}>
            {warning}
          </Notice>
        )}
      </div>
    ),
    action: t.imports.start,
    run: () => begin(source, false),
  });
}

const namesIn = (text: string) => text.split(/[\s,]+/).filter(Boolean);

/** What `before` has looked at already needs no dry run. */
export function SourceForm({ before }: { before?: ImportJob }) {
  const [store, setStore] = useState(before ? sourceOf(before).store : NO_STORE);
  const [names, setNames] = useState(before?.buckets.join(", ") ?? "");
  const source = { store, buckets: namesIn(names), parallel: before?.parallel ?? 0 };
  const isKnown =
    before?.url === store.url.trim() &&
    before.buckets.join() === source.buckets.join() &&
    (!before.dry_run || before.state === "done");
  const check = useAction(() => begin(source, true));
  const checkAnyway = ({ currentTarget }: Event) => {
    if ((currentTarget as HTMLButtonElement).form?.reportValidity()) check.run();
  };
  return (
    <Card
      title={t.imports.newImport}
      description={isKnown ? t.imports.againHint : t.imports.checkHint}
    >
      <Form onSubmit={() => (isKnown ? void askStart(source) : check.run())}>
        <AddressAndKeys needsKeys store={store} onChange={setStore} keysHint={t.imports.keyHint} />
        <Field optional label={t.frame.buckets} hint={t.imports.bucketsHint}>
          <Input value={names} onChange={setNames} />
        </Field>
        <Disclosure title={t.store.advanced}>
          <LimitField limit={store.limit} onChange={(limit) => setStore({ ...store, limit })} />
          <RareFields store={store} onChange={setStore} />
        </Disclosure>
        <ErrorBox error={check.error} />
        <div class="row">
          <Button type="submit" kind="primary" busy={!isKnown && check.busy}>
            {isKnown ? t.imports.start : t.imports.check}
          </Button>
          {isKnown && (
            <Button busy={check.busy} onClick={checkAnyway}>
              {t.imports.check}
            </Button>
          )}
        </div>
      </Form>
    </Card>
  );
}
