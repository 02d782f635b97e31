// The fields for "this bucket or folder, and so much". The server turns them into a policy.
import { useId } from "preact/hooks";

import { call } from "../api";
import { t } from "../texts";
import { Field, Input, Select, useDebounced, useLoad } from "../ui";
import type { Target } from "./client_settings";

const LEVELS = ["read-write", "read", "write"] as const;

export interface BucketAccess {
  bucket: string;
  prefix: string;
  access: (typeof LEVELS)[number];
}

export const NO_BUCKET: BucketAccess = { bucket: "", prefix: "", access: "read-write" };

export function targetOf({ bucket, prefix }: BucketAccess): Target {
  return { bucket, prefix: prefix === "" || prefix.endsWith("/") ? prefix : `${prefix}/` };
}

interface BucketFieldProps {
  value: string;
  onChange: (bucket: string) => void;
  optional?: boolean;
}

/** Suggests the buckets that the user sees. Another name is taken too: the bucket may come later. */
export function BucketField({ value, onChange, optional }: BucketFieldProps) {
  const id = useId();
  const filter = useDebounced(value);
  const { data } = useLoad((signal) => call("buckets", { filter, limit: 20 }, signal), [filter]);
  const isUnknown =
    filter === value && data?.sees_all && !data.cursor && data.buckets.length === 0 && value !== "";
  return (
    <Field label={t.access.bucket} optional={optional} hint={isUnknown && t.access.noSuchBucket}>
      <Input
        required={!optional}
        list={id}
        value={value}
        onChange={(text) => onChange(text.trim())}
      />
      <datalist id={id}>
        {data?.buckets.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </Field>
  );
}

export function BucketFields({
  value,
  onChange,
}: {
  value: BucketAccess;
  onChange: (value: BucketAccess) => void;
}) {
  return (
    <>
      <div class="grid">
        <BucketField value={value.bucket} onChange={(bucket) => onChange({ ...value, bucket })} />
        <Field optional label={t.access.folder}>
          <Input
            dir="auto"
            value={value.prefix}
            onChange={(prefix) => onChange({ ...value, prefix })}
          />
        </Field>
      </div>
      <Field label={t.access.level}>
        <Select
          value={value.access}
          options={LEVELS.map((one) => ({ value: one, label: t.access.levels[one] }))}
          onChange={(access) => onChange({ ...value, access })}
        />
      </Field>
    </>
  );
}
