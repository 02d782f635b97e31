// The tags of a bucket.
import { useState } from "preact/hooks";

import { type Xml, xml } from "../api";
import { t } from "../texts";
import { Badge, Dialog, Facts, Name, type Pair, PairsEditor, openDialog, toast } from "../ui";
import { ChangeButton, type Scope, StoredSetting, replace, useStored } from "./scope";
import { readPart, writePart } from "./stored";

const MOST_TAGS = 50;

export function pairOf(tag: Xml): Pair {
  return { key: tag.text("Key"), value: tag.text("Value") };
}

export function tagOf({ key, value }: Pair): Xml {
  return xml("Tag", [xml("Key", key), xml("Value", value)]);
}

async function read(bucket: string, signal?: AbortSignal): Promise<Pair[]> {
  return (await readPart(bucket, "tagging", signal))?.all("TagSet", "Tag").map(pairOf) ?? [];
}

function show(tags: readonly Pair[]) {
  if (tags.length === 0) return t.owner.none;
  return (
    <Facts
      facts={tags.map(({ key, value }) => [<Name wrap text={key} />, <Name wrap text={value} />])}
    />
  );
}

function TagsDialog({ scope, seen, onClose }: { scope: Scope; seen: Pair[]; onClose: () => void }) {
  const [tags, setTags] = useState(seen);
  const write = async () => {
    const body = tags.length > 0 ? xml("Tagging", [xml("TagSet", tags.map(tagOf))]) : undefined;
    await writePart(scope.bucket, "tagging", body);
    toast(t.owner.saved(t.owner.tags));
  };
  return (
    <Dialog
      edits={tags}
      title={t.owner.bucketTags}
      submit={t.owner.save}
      onClose={onClose}
      onSubmit={() => replace(scope, { seen, read, show, write })}
    >
      <PairsEditor
        label={t.owner.tags}
        add={t.owner.addTag}
        most={MOST_TAGS}
        pairs={tags}
        onChange={setTags}
      />
    </Dialog>
  );
}

export function TagsSetting({ scope }: { scope: Scope }) {
  const edit = (seen: Pair[]) =>
    openDialog((close) => <TagsDialog scope={scope} seen={seen} onClose={close} />);
  return (
    <StoredSetting title={t.owner.tags} load={useStored(scope, read)}>
      {(tags) => ({
        state: tags.length === 0 && <Badge>{t.owner.none}</Badge>,
        explanation: t.owner.tagsMean,
        control: scope.info.may.tags.write && (
          <ChangeButton what={t.owner.tags} onClick={() => edit(tags)} />
        ),
        children: tags.length > 0 && show(tags),
      })}
    </StoredSetting>
  );
}
