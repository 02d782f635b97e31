// Adding a destination. The server never tells a URL again, so one is replaced and not edited.
import { admin } from "../api";
import { change } from "../operator/status";
import { t } from "../texts";
import {
  Checkbox,
  Disclosure,
  Field,
  Input,
  PlainNameField,
  RadioCards,
  TextArea,
  confirm,
  openForm,
  toast,
  visible,
} from "../ui";

interface NewDestination {
  name: string;
  kind: "alarms" | "heartbeat";
  url: string;
  ca: string;
  skipsTest: boolean;
}

/** It reads the list again, because somebody else may have taken the name meanwhile. */
async function agreesToReplace({ name }: NewDestination): Promise<boolean> {
  const { alerts } = await admin("GET /v1/alerts", {});
  const old = alerts.find((one) => one.name === name.trim() && one.source === "stored");
  if (!old) return true;
  return confirm({
    title: t.alerts.replaceTitle(old.name),
    body: t.alerts.replaceBody(visible(old.url)),
    action: t.alerts.replace,
    danger: true,
  });
}

async function save({ name, kind, url, ca, skipsTest }: NewDestination): Promise<void> {
  const { alert, is_tested } = await change("POST /v1/alerts/add", {
    name: name.trim(),
    url: url.trim(),
    is_heartbeat: kind === "heartbeat",
    ca: ca.trim() ? ca : undefined,
    skips_test: skipsTest,
  });
  toast(is_tested ? t.alerts.savedAndTested(alert.name) : t.alerts.saved(alert.name));
}

export function askDestination(): void {
  openForm<NewDestination>({
    title: t.alerts.add,
    description: t.alerts.addAbout,
    submit: t.owner.save,
    initial: { name: "", kind: "alarms", url: "", ca: "", skipsTest: false },
    fields: ({ values, field, checkbox }) => (
      <>
        <PlainNameField hint={t.alerts.nameHint} {...field("name")} />
        <RadioCards
          label={t.alerts.gets}
          {...field("kind")}
          options={[
            { value: "alarms", label: t.alerts.alarms, hint: t.alerts.alarmsHint },
            { value: "heartbeat", label: t.alerts.heartbeat, hint: t.alerts.heartbeatHint },
          ]}
        />
        <Field
          label={t.webhooks.url}
          hint={values.kind === "alarms" ? t.alerts.urlHint : t.alerts.heartbeatUrlHint}
        >
          <Input required inputMode="url" {...field("url")} />
        </Field>
        <Disclosure title={t.alerts.privateCa}>
          <Field optional label={t.webhooks.ca} hint={t.webhooks.caHint}>
            <TextArea mono rows={3} {...field("ca")} />
          </Field>
        </Disclosure>
        <Checkbox label={t.alerts.skipTest} {...checkbox("skipsTest")} />
      </>
    ),
    agree: agreesToReplace,
    onSubmit: save,
  });
}
