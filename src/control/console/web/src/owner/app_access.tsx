// The dialog that gives an application a key pair for one bucket, or for one folder in it.
import { useState } from "preact/hooks";

import type { KeyPair } from "../access/tools";
import { NewPairDialog } from "../access/new_pair";
import { call, hasCode, isDenied } from "../api";
import { t } from "../texts";
import { Dialog, Field, Input, Loaded, Notice, RadioCards, formatTime, useLoad } from "../ui";
import { type Access, type Wanted, applicationUsers, createUser } from "./applications";
import { FolderField } from "./folder_field";
import { asFolder } from "./policy_text";
import { filesWords } from "./policy_words";

const USER_NAME = /^(\w[\w.@+-]{0,63})?$/;

export function accessWords({ access, prefix }: Wanted): string {
  const words = {
    "read-write": t.owner.givenReadWrite,
    read: t.owner.givenRead,
    write: t.owner.givenWrite,
  };
  return words[access](filesWords(prefix));
}

async function readWays(bucket: string, signal: AbortSignal) {
  const [users, keys] = await Promise.all([
    applicationUsers(bucket, signal),
    call("my-keys", {}, signal),
  ]);
  const taken = new Set(users?.map((user) => user.text("UserName")));
  const first = `${bucket.slice(0, 55)}-app`;
  let freeName = first;
  for (let number = 2; taken.has(freeName); number++) freeName = `${first}-${number}`;
  return { byUser: users !== undefined, byKey: keys.can_create && keys.can_limit, keys, freeName };
}

interface Made {
  pair: KeyPair & { expires_ms?: number };
  wanted: Wanted;
  user?: string;
}

function Result({ pair, wanted, user, onClose }: Made & { onClose: () => void }) {
  const { bucket, prefix } = wanted;
  const ends = pair.expires_ms ? formatTime(pair.expires_ms) : undefined;
  return (
    <NewPairDialog title={t.owner.appKeyTitle} {...{ pair, bucket, prefix, onClose }} name={user}>
      <p>
        {accessWords(wanted)} {t.owner.whereToRevoke}
      </p>
      {ends && (
        <Notice>{(pair.session_token ? t.owner.keyEndsWithSession : t.owner.keyEnds)(ends)}</Notice>
      )}
    </NewPairDialog>
  );
}

interface AppAccessProps {
  bucket: string;
  prefix?: string;
  onClose: () => void;
}

export function AppAccess({ bucket, prefix = "", onClose }: AppAccessProps) {
  const [access, setAccess] = useState<Access>("read-write");
  const [folder, setFolder] = useState(prefix);
  const [typedName, setName] = useState<string | undefined>(undefined);
  const [takenName, setTaken] = useState<string | undefined>(undefined);
  // That somebody may list users does not mean that they may make one.
  const [isUserDenied, setUserDenied] = useState(false);
  const [made, setMade] = useState<Made | undefined>(undefined);
  const load = useLoad((signal) => readWays(bucket, signal), [bucket]);
  if (made) return <Result {...made} onClose={onClose} />;

  const ways = load.data;
  const byUser = ways?.byUser && !isUserDenied;
  const name = typedName ?? ways?.freeName ?? "";
  const submit = async () => {
    const wanted = { bucket, prefix: asFolder(folder), access };
    try {
      if (byUser) setMade({ wanted, user: name, pair: await createUser(name, wanted) });
      else setMade({ wanted, pair: await call("create-my-key", { access: wanted }) });
    } catch (error) {
      if (byUser && ways.byKey && isDenied(error)) {
        setUserDenied(true);
        throw new Error(t.owner.userDenied, { cause: error });
      }
      if (!hasCode(error, "EntityAlreadyExists")) throw error;
      setTaken(name);
    }
    return false;
  };
  const nameError = USER_NAME.test(name)
    ? name === takenName && t.owner.userTaken
    : t.owner.userNameRule;
  return (
    <Dialog
      title={t.owner.giveAccess}
      submit={byUser || ways?.byKey ? t.owner.createKey : undefined}
      onSubmit={submit}
      onClose={onClose}
    >
      <Loaded load={load}>
        {({ byKey, keys }) =>
          byUser || byKey ? (
            <>
              {byUser ? (
                <Field label={t.owner.appName} hint={t.owner.appNameHint} error={nameError}>
                  <Input required value={name} onChange={setName} />
                </Field>
              ) : (
                <p class="muted">{t.owner.appOwnKey}</p>
              )}
              <RadioCards
                label={t.owner.appMay}
                value={access}
                onChange={setAccess}
                options={[
                  { value: "read-write", label: t.owner.readWrite, hint: t.owner.readWriteHint },
                  { value: "read", label: t.owner.readOnly, hint: t.owner.readOnlyHint },
                  { value: "write", label: t.owner.writeOnly, hint: t.owner.writeOnlyHint },
                ]}
              />
              <FolderField bucket={bucket} value={folder} onChange={setFolder} />
            </>
          ) : (
            <Notice icon="lock" title={t.owner.noWayToKey}>
              {keys.note}
            </Notice>
          )
        }
      </Loaded>
    </Dialog>
  );
}
