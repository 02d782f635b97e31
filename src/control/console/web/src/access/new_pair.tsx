// A key pair that was just made. The server never tells its secret again.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import { t } from "../texts";
import { Code, Dialog, Secret, Section } from "../ui";
import { ClientSettings, type Target } from "./client_settings";
import type { KeyPair } from "./tools";

type NewPairProps = Target & { pair: KeyPair };

export function NewPair(props: NewPairProps) {
  const { access_key_id, secret_access_key, session_token } = props.pair;
  const [isShown, setShown] = useState(false);
  return (
    <>
      <div class="grid">
        <Code titled label={t.access.accessKey} text={access_key_id} />
        <Secret
          label={t.access.secretKey}
          text={secret_access_key}
          isShown={isShown}
          onShow={setShown}
        />
      </div>
      {session_token && <Code titled label={t.access.sessionToken} text={session_token} />}
      <Section level={3} title={t.access.connect}>
        <ClientSettings {...props} isShown={isShown} />
      </Section>
    </>
  );
}

interface Around {
  title: string;
  onClose: () => void;
  children?: ComponentChildren;
}

export function NewPairDialog({ title, onClose, children, ...rest }: NewPairProps & Around) {
  return (
    <Dialog
      size="wide"
      title={title}
      description={children}
      dismiss={t.access.done}
      onClose={onClose}
    >
      <NewPair {...rest} />
    </Dialog>
  );
}
