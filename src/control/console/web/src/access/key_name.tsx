// The name of a key: its field, and changing it.
import { useState } from "preact/hooks";

import { t } from "../texts";
import { Dialog, Field, Input, openDialog, visible } from "../ui";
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

function RenameDialog({ of: key, run, onClose }: { of: Key; run: Rename; onClose: () => void }) {
  const old = key.name ?? "";
  const [name, setName] = useState(old);
  const submit = async () => {
    if (name !== old) await change(() => run({ access_key_id: key.id, key_name: name.trim() }));
  };
  return (
    <Dialog
      title={t.access.renameThis(visible(key.id))}
      submit={t.access.save}
      onSubmit={submit}
      onClose={onClose}
    >
      <KeyNameField value={name} onChange={setName} />
    </Dialog>
  );
}

export function askToRename(key: Key, run: Rename): void {
  void openDialog((close) => <RenameDialog of={key} run={run} onClose={close} />);
}
