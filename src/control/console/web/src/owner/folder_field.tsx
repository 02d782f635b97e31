// The field for a folder of a bucket. It suggests the folders that exist, and warns when nothing is
// at the typed one. It refuses nothing: the files may come later.
import { useId } from "preact/hooks";

import { call } from "../api";
import { t } from "../texts";
import { Field, Input, formatList, useDebounced, useLoad, visible } from "../ui";
import { asFolder } from "./policy_text";

const MOST_NAMED = 5;

/** Undefined if the bucket is not there, or the user may not list that part of it. */
async function lookUp(bucket: string, parent: string, prefix: string, signal: AbortSignal) {
  if (bucket === "") return undefined;
  const { buckets } = await call("buckets", { filter: bucket }, signal);
  const card = buckets.find(({ name }) => name === bucket);
  if (!card?.may_list && !card?.prefixes.some((one) => parent.startsWith(one))) return undefined;
  const [around, below] = await Promise.all([
    call("browse", { bucket, prefix: parent, limit: 200 }, signal),
    call("browse", { bucket, prefix, limit: 1 }, signal),
  ]);
  return {
    folders: around.folders.map((folder) => folder.prefix),
    isEmpty: prefix !== "" && below.folders.length + below.files.length === 0 && !below.cursor,
  };
}

interface FolderFieldProps {
  bucket: string;
  value: string;
  onChange: (value: string) => void;
  /** The text is any beginning of a path, and gets no slash at its end. */
  isBeginning?: boolean;
  required?: boolean;
}

export function FolderField({ value, onChange, isBeginning, required, ...rest }: FolderFieldProps) {
  const id = useId();
  const bucket = useDebounced(rest.bucket);
  const typed = useDebounced(value);
  const prefix = isBeginning ? typed : asFolder(typed);
  const parent = typed.slice(0, typed.lastIndexOf("/") + 1);
  const { data } = useLoad(
    (signal) => lookUp(bucket, parent, prefix, signal),
    [bucket, parent, prefix],
  );
  const named = data?.folders.slice(0, MOST_NAMED).map(visible) ?? [];
  const warning = data?.isEmpty && typed === value && (
    <span class="toned tone-warning">
      {t.owner.noneBegins(visible(prefix))}{" "}
      {named.length > 0 && t.owner.someFolders(formatList(named))}
    </span>
  );
  const hint = isBeginning ? t.owner.pathBeginsHint : !required && t.owner.folderHint;
  return (
    <Field
      optional={!required}
      label={isBeginning ? t.owner.pathBegins : t.owner.folder}
      hint={warning || hint}
    >
      <Input dir="auto" required={required} list={id} value={value} onChange={onChange} />
      <datalist id={id}>
        {data?.folders.map((folder) => (
          <option key={folder} value={folder} />
        ))}
      </datalist>
    </Field>
  );
}
