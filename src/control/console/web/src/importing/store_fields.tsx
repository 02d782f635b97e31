// The fields that name another store: the source of an import, or a remote.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import { t } from "../texts";
import { Checkbox, Field, Input, SizeInput, TextArea, formatBytes } from "../ui";

export interface OtherStore {
  url: string;
  accessKey: string;
  secretKey: string;
  sessionToken: string;
  region: string;
  ca: string;
  isVirtualHosted: boolean;
  /** Bytes per second; 0 is none. */
  limit: number;
}

export const NO_STORE: OtherStore = {
  url: "",
  accessKey: "",
  secretKey: "",
  sessionToken: "",
  region: "",
  ca: "",
  isVirtualHosted: false,
  limit: 0,
};

interface FieldsProps {
  store: OtherStore;
  onChange: (store: OtherStore) => void;
}

export function limitText(limit: number): string {
  return limit > 0 ? t.store.perSecond(formatBytes(limit)) : t.store.noLimit;
}

export function LimitField(props: { limit: number; onChange: (limit: number) => void }) {
  // A 0 must stay in the field, on the way to 0.5.
  const [typed, setTyped] = useState(props.limit || undefined);
  const change = (bytes: number | undefined) => {
    setTyped(bytes);
    props.onChange(bytes ?? 0);
  };
  return (
    <Field optional label={t.store.limit} hint={t.store.limitHint}>
      <SizeInput usualUnit="MiB" value={typed} onChange={change} />
    </Field>
  );
}

export function AddressAndKeys(props: FieldsProps & { keysHint: string; needsKeys: boolean }) {
  const { store, onChange } = props;
  const required = props.needsKeys || store.accessKey !== "" || store.secretKey !== "";
  return (
    <>
      <Field label={t.store.address} hint={t.store.addressHint}>
        <Input
          required
          inputMode="url"
          placeholder={t.store.addressSample}
          value={store.url}
          onChange={(url) => onChange({ ...store, url })}
        />
      </Field>
      <Field label={t.access.accessKey} hint={props.keysHint}>
        <Input
          required={required}
          value={store.accessKey}
          onChange={(accessKey) => onChange({ ...store, accessKey })}
        />
      </Field>
      <Field label={t.access.secretKey}>
        <Input
          required={required}
          type="password"
          autocomplete="new-password"
          value={store.secretKey}
          onChange={(secretKey) => onChange({ ...store, secretKey })}
        />
      </Field>
    </>
  );
}

export function TokenField({ store, onChange }: FieldsProps) {
  return (
    <Field optional label={t.store.token} hint={t.store.tokenHint}>
      <Input
        type="password"
        autocomplete="new-password"
        value={store.sessionToken}
        onChange={(sessionToken) => onChange({ ...store, sessionToken })}
      />
    </Field>
  );
}

/** `children` follow the field of the CA. */
export function RareFields(props: FieldsProps & { caHint?: string; children?: ComponentChildren }) {
  const { store, onChange, caHint = t.store.caHint } = props;
  return (
    <>
      <TokenField store={store} onChange={onChange} />
      <Field optional label={t.store.region} hint={t.store.regionHint}>
        <Input value={store.region} onChange={(region) => onChange({ ...store, region })} />
      </Field>
      <Field optional label={t.store.ca} hint={caHint}>
        <TextArea mono rows={3} value={store.ca} onChange={(ca) => onChange({ ...store, ca })} />
      </Field>
      {props.children}
      <Checkbox
        label={t.store.virtualHosted}
        hint={t.store.virtualHostedHint}
        checked={store.isVirtualHosted}
        onChange={(isVirtualHosted) => onChange({ ...store, isVirtualHosted })}
      />
    </>
  );
}
