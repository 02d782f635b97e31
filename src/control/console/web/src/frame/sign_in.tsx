// Signing in with a key pair, or through a provider.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { call } from "../api";
import { beginSignOn, signIn } from "../api/session";
import { MANUAL } from "../manual/pages";
import { t } from "../texts";
import {
  Button,
  Disclosure,
  ErrorBox,
  Field,
  Form,
  Input,
  Notice,
  useAction,
  useLoad,
  visible,
} from "../ui";

/** A page outside of the frame. */
export function Porch({ title, children }: { title: string; children: ComponentChildren }) {
  const ref = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    document.title = title;
    ref.current?.querySelector("input")?.focus();
  }, [title]);
  return (
    <main ref={ref} class="porch">
      <img src="icon.svg" alt="" width={56} height={56} />
      <h1>{title}</h1>
      <div class="card stack">{children}</div>
      <a href={MANUAL} target="_blank">
        {t.manual.open}
      </a>
    </main>
  );
}

function SignOnButton(props: { provider: string; label: string }) {
  const begin = useAction(() => beginSignOn(props.provider));
  return (
    <>
      <Button icon="shield" busy={begin.busy} onClick={() => begin.run()}>
        {t.signIn.signOn(visible(props.label))}
      </Button>
      <ErrorBox error={begin.error} title={t.signIn.signOnFailed} />
    </>
  );
}

function SignOns() {
  const welcome = useLoad((signal) => call("welcome", {}, signal), []);
  const offers = welcome.data?.sign_ons ?? [];
  if (offers.length === 0) {
    return <ErrorBox error={welcome.error} title={t.signIn.noOffers} retry={welcome.reload} />;
  }
  return (
    <>
      <div class="porch-or muted small">{t.signIn.or}</div>
      {offers.map((offer) => (
        <SignOnButton key={offer.provider} {...offer} />
      ))}
    </>
  );
}

interface SignInProps {
  hasEnded?: boolean;
  signOnError: unknown;
  warning: ComponentChildren;
}

export function SignIn({ hasEnded, signOnError, warning }: SignInProps) {
  const [key, setKey] = useState("");
  const [secret, setSecret] = useState("");
  const [token, setToken] = useState("");
  const attempt = useAction(() => signIn(key, secret, token));
  const hasFailed = attempt.error !== undefined;
  return (
    <Porch title={t.signIn.title}>
      {warning}
      {hasEnded && !hasFailed && <Notice alert>{t.signIn.ended}</Notice>}
      {!hasFailed && <ErrorBox error={signOnError} title={t.signIn.signOnFailed} />}
      <Form onSubmit={attempt.run}>
        <Field label={t.signIn.accessKey}>
          <Input required name="username" autocomplete="username" value={key} onChange={setKey} />
        </Field>
        <Field label={t.signIn.secretKey}>
          <Input
            required
            type="password"
            name="password"
            autocomplete="current-password"
            value={secret}
            onChange={setSecret}
          />
        </Field>
        <Disclosure title={t.signIn.temporary}>
          <Field label={t.signIn.sessionToken}>
            <Input mono value={token} onChange={setToken} />
          </Field>
        </Disclosure>
        <ErrorBox error={attempt.error} />
        <Button type="submit" kind="primary" busy={attempt.busy}>
          {t.signIn.submit}
        </Button>
      </Form>
      <SignOns />
      <p class="muted small">{t.signIn.whichKey}</p>
    </Porch>
  );
}
