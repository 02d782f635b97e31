// The fields that name another store: the source of an import, or a remote.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import { t } from "../texts";
import {
  Checkbox,
  Field,
  type FormState,
  Input,
  PasswordInput,
  SizeInput,
  TextArea,
  formatBytes,
} from "../ui";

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
  form: Pick<FormState<OtherStore>, "values" | "field" | "checkbox">;
}

export function limitText(limit: number): string {
  return limit > 0 ? t.store.perSecond(formatBytes(limit)) : t.store.noLimit;
}

export function LimitField(props: { value: number; onChange: (limit: number) => void }) {
  // A 0 must stay in the field, on the way to 0.5.
  const [typed, setTyped] = useState(props.value || undefined);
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
  const { values, field } = props.form;
  const required = props.needsKeys || values.accessKey !== "" || values.secretKey !== "";
  return (
    <>
      <Field label={t.store.address} hint={t.store.addressHint}>
        <Input required inputMode="url" placeholder={t.store.addressSample} {...field("url")} />
      </Field>
      <Field label={t.access.accessKey} hint={props.keysHint}>
        <Input required={required} {...field("accessKey")} />
      </Field>
      <Field label={t.access.secretKey}>
        <PasswordInput required={required} {...field("secretKey")} />
      </Field>
    </>
  );
}

export function TokenField({ form }: FieldsProps) {
  return (
    <Field optional label={t.store.token} hint={t.store.tokenHint}>
      <PasswordInput {...form.field("sessionToken")} />
    </Field>
  );
}

/** `children` follow the field of the CA. */
export function RareFields(props: FieldsProps & { caHint?: string; children?: ComponentChildren }) {
  const { form, caHint = t.store.caHint } = props;
  return (
    <>
      <TokenField form={form} />
      <Field optional label={t.store.region} hint={t.store.regionHint}>
        <Input {...form.field("region")} />
      </Field>
      <Field optional label={t.store.ca} hint={caHint}>
        <TextArea mono rows={3} {...form.field("ca")} />
      </Field>
      {props.children}
      <Checkbox
        label={t.store.virtualHosted}
        hint={t.store.virtualHostedHint}
        {...form.checkbox("isVirtualHosted")}
      />
    </>
  );
}
