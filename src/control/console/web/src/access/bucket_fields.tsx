// The fields for "this bucket or folder, and so much". The server turns them into a policy.
import { useId } from "preact/hooks";

import { call } from "../api";
import { FolderField } from "../owner";
import { t } from "../texts";
import { Field, Input, Select, formatList, useDebounced, useLoad, visible } from "../ui";
import type { Target } from "./client_settings";

const MOST_NAMED = 5;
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

/** If no name has `filter` in it: the first of all. */
async function bucketsLike(filter: string, signal: AbortSignal) {
  const found = await call("buckets", { filter, limit: 20 }, signal);
  const isMissing =
    filter !== "" && !found.cursor && !found.buckets.some(({ name }) => name === filter);
  const offered =
    isMissing && found.buckets.length === 0 ? await call("buckets", { limit: 20 }, signal) : found;
  return { isMissing, seesAll: found.sees_all, names: offered.buckets.map(({ name }) => name) };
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
  const { data } = useLoad((signal) => bucketsLike(filter, signal), [filter]);
  const named = data?.names.slice(0, MOST_NAMED) ?? [];
  const warning = data?.isMissing && filter === value && (
    <span class="toned tone-warning">
      {(data.seesAll ? t.access.noSuchBucket : t.access.noSeenBucket)(visible(value))}{" "}
      {named.length > 0 && t.access.someBuckets(formatList(named))}
    </span>
  );
  return (
    <Field label={t.access.bucket} optional={optional} hint={warning}>
      <Input
        required={!optional}
        list={id}
        value={value}
        onChange={(text) => onChange(text.trim())}
      />
      <datalist id={id}>
        {data?.names.map((name) => (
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
        <FolderField
          bucket={value.bucket}
          value={value.prefix}
          onChange={(prefix) => onChange({ ...value, prefix })}
        />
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
