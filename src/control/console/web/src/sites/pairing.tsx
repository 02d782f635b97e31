// The dialogs that begin a pairing, or change the way to the second site.
import type { PairedSite, SiteStatus } from "api-types";

import { admin } from "../api";
import { LimitField } from "../importing/store_fields";
import { change } from "../operator/status";
import { Prose } from "../operator/words";
import { t } from "../texts";
import {
  Checkbox,
  Disclosure,
  Field,
  Input,
  Notice,
  PasswordInput,
  Secret,
  TextArea,
  basedOn,
  changedFields,
  openForm,
  proseOf,
  showMessage,
  visible,
} from "../ui";

export function showOutcome({ token, warning, shown_url: url = "" }: Partial<PairedSite>): void {
  if (!token && !warning) return;
  showMessage(
    {
      title: token ? t.sites.tokenTitle : t.sites.doneBut,
      description: token && t.sites.tokenAbout(visible(url)),
      dismiss: t.access.done,
    },
    <>
      {token && <Secret label={t.sites.token} text={token} />}
      {warning && (
        <Notice tone="warning">
          <Prose text={proseOf(warning)} />
        </Notice>
      )}
    </>,
  );
}

export function CaField(props: { value: string; onChange: (ca: string) => void; hint?: string }) {
  return (
    <Field optional label={t.store.ca} hint={props.hint ?? t.store.caHint}>
      <TextArea mono rows={3} value={props.value} onChange={props.onChange} />
    </Field>
  );
}

/** `isNew`: it makes a token. */
export function askWay(site: SiteStatus, isNew: boolean): void {
  openForm({
    title: isNew ? t.sites.lead : t.sites.changeWay,
    description: isNew && t.sites.leadMeans,
    submit: isNew ? t.sites.makeToken : t.owner.save,
    initial: { url: site.peer_url, ca: "", dropsCa: false, limit: site.bytes_per_second },
    edits: !isNew,
    basis: basedOn({
      seen: site,
      read: () => admin("GET /v1/site", {}),
      fields: ["peer_cluster", "peer_url", "bytes_per_second"],
    }),
    fields: ({ field, checkbox }) => (
      <>
        <Field label={t.store.address} hint={t.sites.addressHint}>
          <Input required inputMode="url" placeholder={t.sites.addressSample} {...field("url")} />
        </Field>
        <LimitField {...field("limit")} />
        <Disclosure title={t.store.advanced}>
          <CaField hint={isNew ? undefined : t.replication.keptHint} {...field("ca")} />
          {!isNew && <Checkbox label={t.replication.dropCa} {...checkbox("dropsCa")} />}
        </Disclosure>
      </>
    ),
    onSubmit: async ({ url, ca, dropsCa, limit }) => {
      const way = {
        url: isNew || url.trim() !== site.peer_url ? url.trim() : undefined,
        ca: ca.trim() || (dropsCa ? "" : undefined),
        ...changedFields(isNew ? undefined : site, { bytes_per_second: limit }),
      };
      showOutcome(await change(isNew ? "POST /v1/site/pair" : "POST /v1/site/set", way));
    },
  });
}

export function askFollow(site: SiteStatus): void {
  openForm({
    title: t.sites.follow,
    description: t.sites.followMeans,
    submit: t.sites.follow,
    initial: { token: "", force: false },
    fields: ({ field, checkbox }) => (
      <>
        <Field label={t.sites.token} hint={t.sites.tokenHint}>
          <PasswordInput required {...field("token")} />
        </Field>
        {!site.read_only && (
          <Disclosure title={t.store.advanced}>
            <Checkbox label={t.sites.force} {...checkbox("force")} />
          </Disclosure>
        )}
      </>
    ),
    onSubmit: async ({ token, force }) =>
      showOutcome(await change("POST /v1/site/pair", { token: token.trim(), force })),
  });
}
