// The dialogs that begin a pairing, or change the way to the second site.
import type { PairedSite, SiteStatus } from "api-types";
import { useState } from "preact/hooks";

import { LimitField } from "../importing/store_fields";
import { change } from "../operator/status";
import { Prose } from "../operator/words";
import { t } from "../texts";
import {
  Checkbox,
  Dialog,
  Disclosure,
  Field,
  Input,
  Notice,
  Secret,
  TextArea,
  changedFields,
  openDialog,
  sentenceOf,
  visible,
} from "../ui";

export interface DialogProps {
  site: SiteStatus;
  onClose: () => void;
}

function Outcome({ paired, onClose }: { paired: Partial<PairedSite>; onClose: () => void }) {
  const { token, warning, shown_url: url = "" } = paired;
  const [isShown, setShown] = useState(false);
  return (
    <Dialog
      title={token ? t.sites.tokenTitle : t.sites.doneBut}
      description={token && t.sites.tokenAbout(visible(url))}
      dismiss={t.access.done}
      onClose={onClose}
    >
      {token && <Secret label={t.sites.token} text={token} isShown={isShown} onShow={setShown} />}
      {warning && (
        <Notice tone="warning">
          <Prose text={sentenceOf(warning)} />
        </Notice>
      )}
    </Dialog>
  );
}

export function showOutcome(paired: Partial<PairedSite>): void {
  if (!paired.token && !paired.warning) return;
  void openDialog((close) => <Outcome paired={paired} onClose={close} />);
}

export function CaField(props: { ca: string; onChange: (ca: string) => void; hint?: string }) {
  return (
    <Field optional label={t.store.ca} hint={props.hint ?? t.store.caHint}>
      <TextArea mono rows={3} value={props.ca} onChange={props.onChange} />
    </Field>
  );
}

/** `isNew`: it makes a token. */
export function WayDialog({ site, onClose, isNew }: DialogProps & { isNew?: boolean }) {
  const [url, setUrl] = useState(site.peer_url);
  const [ca, setCa] = useState("");
  const [dropsCa, setDropsCa] = useState(false);
  const [limit, setLimit] = useState(site.bytes_per_second);
  const submit = async () => {
    const way = {
      url: isNew || url.trim() !== site.peer_url ? url.trim() : undefined,
      ca: ca.trim() || (dropsCa ? "" : undefined),
      ...changedFields(isNew ? undefined : site, { bytes_per_second: limit }),
    };
    showOutcome(await change(isNew ? "POST /v1/site/pair" : "POST /v1/site/set", way));
  };
  return (
    <Dialog
      edits={isNew ? undefined : [url, ca, dropsCa, limit]}
      title={isNew ? t.sites.lead : t.sites.changeWay}
      description={isNew && t.sites.leadMeans}
      submit={isNew ? t.sites.makeToken : t.owner.save}
      onSubmit={submit}
      onClose={onClose}
    >
      <Field label={t.store.address} hint={t.sites.addressHint}>
        <Input
          required
          inputMode="url"
          placeholder={t.sites.addressSample}
          value={url}
          onChange={setUrl}
        />
      </Field>
      <LimitField limit={limit} onChange={setLimit} />
      <Disclosure title={t.store.advanced}>
        <CaField ca={ca} onChange={setCa} hint={isNew ? undefined : t.replication.keptHint} />
        {!isNew && (
          <Checkbox label={t.replication.dropCa} checked={dropsCa} onChange={setDropsCa} />
        )}
      </Disclosure>
    </Dialog>
  );
}

export function FollowDialog({ site, onClose }: DialogProps) {
  const [token, setToken] = useState("");
  const [force, setForce] = useState(false);
  const submit = async () =>
    showOutcome(await change("POST /v1/site/pair", { token: token.trim(), force }));
  return (
    <Dialog
      title={t.sites.follow}
      description={t.sites.followMeans}
      submit={t.sites.follow}
      onSubmit={submit}
      onClose={onClose}
    >
      <Field label={t.sites.token} hint={t.sites.tokenHint}>
        <Input
          required
          type="password"
          autocomplete="new-password"
          value={token}
          onChange={setToken}
        />
      </Field>
      {!site.read_only && (
        <Disclosure title={t.store.advanced}>
          <Checkbox label={t.sites.force} checked={force} onChange={setForce} />
        </Disclosure>
      )}
    </Dialog>
  );
}
