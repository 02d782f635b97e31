// Adding and changing a webhook. The server never tells its secrets, so the form sends only what
// the user has entered or taken away.
import type { WebhookInfo } from "api-types";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import { change } from "../operator/status";
import { go, links } from "../router";
import { t } from "../texts";
import {
  Checkbox,
  Dialog,
  Disclosure,
  Field,
  Input,
  RadioCards,
  Secret,
  Select,
  TextArea,
  changedFields,
  openDialog,
  toast,
} from "../ui";

type Signing = "keep" | "none" | "make" | "own";

function NewSecret({ secret, onClose }: { secret: string; onClose: () => void }) {
  const [isShown, setShown] = useState(false);
  return (
    <Dialog title={t.webhooks.secretTitle} description={t.webhooks.secretAbout} onClose={onClose}>
      <Secret label={t.webhooks.secret} text={secret} isShown={isShown} onShow={setShown} />
    </Dialog>
  );
}

interface KeptProps {
  label: string;
  hint: string;
  /** Of the checkbox that takes the stored one away. False if none is stored. */
  drop: string | false;
  /** Undefined keeps the stored one; an empty text takes it away. */
  value: string | undefined;
  onChange: (value: string | undefined) => void;
  children: (control: {
    value: string;
    disabled: boolean;
    onChange: (text: string) => void;
  }) => ComponentChildren;
}

function KeptField({ label, hint, drop, value, onChange, children }: KeptProps) {
  return (
    <>
      <Field optional label={label} hint={drop ? t.webhooks.keptHint : hint}>
        {children({
          value: value ?? "",
          disabled: value === "",
          onChange: (text) => onChange(text || undefined),
        })}
      </Field>
      {drop && (
        <Checkbox
          label={drop}
          checked={value === ""}
          onChange={(isDropped) => onChange(isDropped ? "" : undefined)}
        />
      )}
    </>
  );
}

function WebhookForm({ before, onClose }: { before?: WebhookInfo; onClose: () => void }) {
  const [name, setName] = useState(before?.name ?? "");
  const [url, setUrl] = useState("");
  const [dialect, setDialect] = useState(before?.dialect ?? "aws");
  const [token, setToken] = useState<string | undefined>(undefined);
  const [ca, setCa] = useState<string | undefined>(undefined);
  const [signing, setSigning] = useState<Signing>(before?.is_signed ? "keep" : "none");
  const [ownSecret, setOwnSecret] = useState("");

  const submit = async () => {
    const secrets = { own: ownSecret.trim(), none: "", keep: undefined, make: undefined };
    const saved = await change(before ? "POST /v1/webhooks/change" : "POST /v1/webhooks/add", {
      name: name.trim(),
      url: url.trim() || undefined,
      ...changedFields(before, { dialect }),
      token: token?.trim(),
      ca,
      signing_secret: signing === "none" && !before?.is_signed ? undefined : secrets[signing],
      make_signing_secret: signing === "make",
    });
    toast(t.webhooks.saved(saved.name));
    go(links.webhooks(saved.name));
    const secret = saved.signing_secret;
    if (secret) void openDialog((close) => <NewSecret secret={secret} onClose={close} />);
  };
  const signings = (["keep", "none", "make", "own"] as const)
    .filter((value) => value !== "keep" || before?.is_signed)
    .map((value) => ({ value, label: t.webhooks.signings[value] }));
  return (
    <Dialog
      edits={before && [url, dialect, token, ca, signing]}
      title={before ? t.webhooks.changeTitle(before.name) : t.webhooks.add}
      submit={t.owner.save}
      onSubmit={submit}
      onClose={onClose}
    >
      {!before && (
        <Field
          label={t.ui.name}
          hint={t.webhooks.nameHint}
          error={!/^[\w.-]*$/.test(name.trim()) && t.webhooks.badName}
        >
          <Input required maxLength={64} value={name} onChange={setName} />
        </Field>
      )}
      <Field
        optional={!!before}
        label={t.webhooks.url}
        hint={before ? t.webhooks.urlKept : t.webhooks.urlHint}
      >
        <Input
          required={!before}
          inputMode="url"
          placeholder={before?.url}
          value={url}
          onChange={setUrl}
        />
      </Field>
      <KeptField
        label={t.webhooks.token}
        hint={t.webhooks.tokenHint}
        drop={!!before?.has_token && t.webhooks.dropToken}
        value={token}
        onChange={setToken}
      >
        {(control) => <Input type="password" autocomplete="new-password" {...control} />}
      </KeptField>
      <RadioCards
        label={t.webhooks.dialect}
        value={dialect}
        onChange={setDialect}
        options={[
          { value: "aws", label: t.webhooks.aws, hint: t.webhooks.awsHint },
          { value: "minio", label: t.webhooks.minio, hint: t.webhooks.minioHint },
        ]}
      />
      {before && dialect !== before.dialect && <p class="muted">{t.webhooks.dialectChanged}</p>}
      <Disclosure title={t.webhooks.signatureAndCa}>
        <Field label={t.webhooks.signature} hint={t.webhooks.signatureHint}>
          <Select value={signing} onChange={setSigning} options={signings} />
        </Field>
        {signing === "own" && (
          <Field label={t.webhooks.secret} hint={t.webhooks.ownSecretHint}>
            <Input
              required
              type="password"
              autocomplete="new-password"
              value={ownSecret}
              onChange={setOwnSecret}
            />
          </Field>
        )}
        <KeptField
          label={t.webhooks.ca}
          hint={t.webhooks.caHint}
          drop={!!before?.has_ca && t.webhooks.dropCa}
          value={ca}
          onChange={setCa}
        >
          {(control) => <TextArea mono rows={3} {...control} />}
        </KeptField>
      </Disclosure>
    </Dialog>
  );
}

/** Without `before` it adds one. */
export function askWebhook(before?: WebhookInfo): void {
  void openDialog((close) => <WebhookForm before={before} onClose={close} />);
}
