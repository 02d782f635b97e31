// The name of a key: its field, and changing it.
import { t } from "../texts";
import { Field, Input, openForm, visible } from "../ui";
import { change } from "./changes";
import type { Key } from "./directory";

type Rename = (fields: { access_key_id: string; key_name: string }) => Promise<unknown>;

export function KeyNameField(props: { value: string; onChange: (name: string) => void }) {
  return (
    <Field optional label={t.ui.name} hint={t.access.keyNameHint}>
      <Input dir="auto" {...props} />
    </Field>
  );
}

export function askToRename(key: Key, run: Rename): void {
  const old = key.name ?? "";
  openForm({
    title: t.access.renameThis(visible(key.id)),
    submit: t.access.save,
    initial: { name: old },
    fields: ({ field }) => <KeyNameField {...field("name")} />,
    onSubmit: async ({ name }) => {
      if (name !== old) await change(() => run({ access_key_id: key.id, key_name: name.trim() }));
    },
  });
}
