// The headers and the user's own metadata of a file. S3 cannot change them: the file is copied onto
// itself, and only if it still is what the form has shown.
import { useState } from "preact/hooks";

import { hasCode } from "../api";
import { t } from "../texts";
import {
  type Head,
  Losses,
  announceChange,
  headObject,
  replaceMetadata,
  useRisks,
} from "../transfer";
import {
  Button,
  Dialog,
  Disclosure,
  Field,
  Input,
  Notice,
  type Pair,
  PairsEditor,
  Section,
  openDialog,
  toast,
  visible,
} from "../ui";
import type { Subject } from "./panel";
import { folderOf } from "./place";
import { Pairs } from "./tags";

const USUAL_HEADERS = ["content-type", "cache-control"] as const;
const RARE_HEADERS = [
  "content-disposition",
  "content-encoding",
  "content-language",
  "expires",
] as const;
type HeaderName = (typeof USUAL_HEADERS | typeof RARE_HEADERS)[number];

const spelled = (name: string) => name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase());
const pairsOf = (values: Record<string, string>): Pair[] =>
  Object.entries(values).map(([key, value]) => ({ key, value }));

function userMetadataOf(pairs: readonly Pair[]): Record<string, string> {
  const names = new Map<string, string>();
  for (const { key, value } of pairs) {
    const name = key.trim().toLowerCase();
    if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name))
      throw new Error(t.browse.badMetadataName(visible(key)));
    if (names.has(name)) throw new Error(t.browse.metadataNameTwice(name));
    names.set(name, value);
  }
  return Object.fromEntries(names);
}

const fingerprintOf = ({ etag, version, metadata }: Head) =>
  JSON.stringify([etag, version, metadata]);

function EditMetadata({
  file,
  details,
  head,
  onClose,
}: Subject & { head: Head; onClose: () => void }) {
  const { bucket, key } = file;
  const [headers, setHeaders] = useState<Partial<Record<string, string>>>(head.metadata.headers);
  const [pairs, setPairs] = useState(pairsOf(head.metadata.user));
  const save = async () => {
    const filled = Object.entries(headers).flatMap(([name, value]) =>
      value?.trim() ? [[name, value.trim()] as const] : [],
    );
    const metadata = { headers: Object.fromEntries(filled), user: userMetadataOf(pairs) };
    try {
      // The ETag alone would not tell of another's new metadata.
      if (fingerprintOf(await headObject({ bucket, key })) !== fingerprintOf(head))
        throw new Error(t.browse.changedMeanwhile);
      await replaceMetadata({ bucket, key, etag: head.etag }, metadata);
    } catch (error) {
      announceChange(bucket, key);
      throw hasCode(error, "PreconditionFailed") ? new Error(t.browse.changedMeanwhile) : error;
    }
    toast(t.browse.metadataSaved);
  };
  const field = (name: HeaderName) => (
    <Field label={spelled(name)} hint={t.browse.headerHints[name]}>
      <Input
        mono
        value={headers[name] ?? ""}
        onChange={(value) => setHeaders({ ...headers, [name]: value })}
      />
    </Field>
  );
  const risks = useRisks({ bucket, prefix: folderOf(key) });
  const isNull = (head.version ?? "null") === "null";
  const versioning = risks.data?.versioning ?? details.versioning;
  // The server leaves out of a HEAD the locks that the user may not read.
  const { retention, legal_hold } = details.may;
  const mayMissLock = (details.has_lock ?? !isNull) && !(retention.read && legal_hold.read);
  const unreadable = Number(head.raw.get("x-amz-missing-meta"));
  return (
    <Dialog
      title={t.browse.editMetadata}
      description={
        versioning === "enabled"
          ? t.browse.metadataMakesVersion(!mayMissLock)
          : t.browse.metadataRewrites
      }
      submit={t.browse.save}
      disabled={!risks.data}
      danger={versioning === "suspended" && !isNull}
      onSubmit={save}
      onClose={onClose}
    >
      <Losses load={risks} sparesVersions={isNull} />
      {mayMissLock && <Notice tone="warning">{t.browse.metadataMissesLock}</Notice>}
      {unreadable > 0 && <Notice tone="warning">{t.browse.metadataUnreadable(unreadable)}</Notice>}
      {USUAL_HEADERS.map(field)}
      <PairsEditor
        label={t.browse.ownMetadata}
        add={t.browse.addMetadata}
        pairs={pairs}
        onChange={setPairs}
      />
      <Disclosure
        title={t.browse.moreHeaders}
        open={RARE_HEADERS.some((name) => name in head.metadata.headers) || undefined}
      >
        {RARE_HEADERS.map(field)}
      </Disclosure>
    </Dialog>
  );
}

export function Metadata(props: Subject & { head: Head; isCurrent: boolean }) {
  const { place, details, head, isCurrent } = props;
  const { headers, user } = head.metadata;
  const edit = isCurrent && place.at === undefined && details.may.write && (
    <Button
      small
      icon="edit"
      onClick={() => void openDialog((close) => <EditMetadata {...props} onClose={close} />)}
    >
      {t.browse.editMetadata}
    </Button>
  );
  return (
    <>
      <Section level={3} title={t.browse.headers} actions={edit}>
        <Pairs pairs={pairsOf(headers).map(({ key, value }) => ({ key: spelled(key), value }))} />
      </Section>
      <Section level={3} title={t.browse.ownMetadata}>
        {Object.keys(user).length > 0 ? (
          <Pairs pairs={pairsOf(user)} />
        ) : (
          <p class="muted">{t.browse.noMetadata}</p>
        )}
      </Section>
    </>
  );
}
