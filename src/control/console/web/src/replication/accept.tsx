// Whether a bucket takes replicas from another Hamster.
import { useState } from "preact/hooks";

import { admin, may } from "../api";
import { OnOff, type Scope } from "../owner/scope";
import { t } from "../texts";
import {
  Button,
  Checkbox,
  Code,
  Dialog,
  Disclosure,
  Field,
  Input,
  Secret,
  Setting,
  Settings,
  confirm,
  openDialog,
  toast,
  visible,
} from "../ui";

/** The user that the server makes and permits by itself. */
const USUAL_USER = "replication";

function SenderPair(props: { id: string; secret: string; onClose: () => void }) {
  const [isShown, setShown] = useState(false);
  return (
    <Dialog
      title={t.replication.pairTitle}
      description={t.replication.pairAbout}
      dismiss={t.access.done}
      onClose={props.onClose}
    >
      <Code titled label={t.access.accessKey} text={props.id} />
      <Secret label={t.access.secretKey} text={props.secret} isShown={isShown} onShow={setShown} />
    </Dialog>
  );
}

function AcceptDialog({ scope, onClose }: { scope: Scope; onClose: () => void }) {
  const before = scope.info.replicas;
  const [user, setUser] = useState(before && before.user !== USUAL_USER ? before.user : "");
  const [unlocks, setUnlocks] = useState(before?.unlocks ?? false);
  const submit = async () => {
    const request = { bucket: scope.bucket, user: user.trim() || undefined, unlocks };
    const accepted = await admin("POST /v1/replication/accept", request);
    scope.changed();
    const { access_key_id: id, secret_access_key: secret } = accepted;
    if (id && secret)
      void openDialog((close) => <SenderPair id={id} secret={secret} onClose={close} />);
    else toast(t.replication.accepted(visible(accepted.user)));
  };
  return (
    <Dialog
      edits={before?.user ? [user, unlocks] : undefined}
      title={t.replication.accept}
      description={t.replication.acceptHint}
      submit={t.owner.save}
      onSubmit={submit}
      onClose={onClose}
    >
      {scope.info.has_lock !== false && (
        <Checkbox
          label={t.replication.unlocks}
          hint={t.replication.unlocksHint}
          checked={unlocks}
          onChange={setUnlocks}
        />
      )}
      <Disclosure title={t.store.advanced} open={!!before?.user && before.user !== USUAL_USER}>
        <Field optional label={t.replication.acceptUser} hint={t.replication.acceptUserHint}>
          <Input value={user} onChange={setUser} />
        </Field>
      </Disclosure>
    </Dialog>
  );
}

export function AcceptSetting({ scope, hasVersions }: { scope: Scope; hasVersions: boolean }) {
  // Undefined for who may not read the bucket's settings: they get both buttons.
  const { replicas } = scope.info;
  const steers = may("admin:AcceptReplicas");
  if (!replicas && !steers) return null;
  const accept = () => openDialog((close) => <AcceptDialog scope={scope} onClose={close} />);
  const off = () =>
    confirm({
      title: t.replication.askOff,
      body: t.replication.offMeans,
      action: t.replication.off,
      danger: true,
      run: async () => {
        await admin("POST /v1/replication/accept", { bucket: scope.bucket, off: true });
        scope.changed();
      },
    });
  const control = steers && (
    <>
      {hasVersions && (
        <Button onClick={() => void accept()}>
          {replicas?.user ? t.owner.change : t.owner.switchOn}
        </Button>
      )}
      {replicas?.user !== "" && <Button onClick={() => void off()}>{t.replication.off}</Button>}
    </>
  );
  return (
    <Settings>
      <Setting
        title={t.replication.accept}
        explanation={t.replication.acceptHint}
        state={replicas && <OnOff isOn={replicas.user !== ""} />}
        control={control}
      >
        {replicas?.user && (
          <p>
            {t.replication.accepted(visible(replicas.user))}{" "}
            {replicas.unlocks && t.replication.unlocksFollow}
          </p>
        )}
      </Setting>
    </Settings>
  );
}
