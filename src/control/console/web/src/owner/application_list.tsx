// The applications that were given access to a bucket, and taking it away.
import { may, session } from "../api";
import { links } from "../router";
import { t } from "../texts";
import {
  Button,
  Disclosure,
  Icon,
  Loaded,
  Name,
  Section,
  confirm,
  openDialog,
  toast,
  visible,
} from "../ui";
import { AppAccess, accessWords } from "./app_access";
import { type Application, listApplications } from "./applications";
import { PolicySummary } from "./policy_words";
import { type Scope, useStored } from "./scope";

function ApplicationRow({ scope, application }: { scope: Scope; application: Application }) {
  const { name, keyOf, given, policy, revoke } = application;
  const run = async () => {
    await revoke?.().finally(scope.changed);
    toast(t.owner.revoked(visible(name)));
  };
  const means = keyOf === undefined ? t.owner.revokeUserMeans : t.owner.revokeKeyMeans;
  const body = name === session().access_key_id ? `${means} ${t.owner.revokesSession}` : means;
  const ask = () =>
    confirm({
      title: t.owner.askRevoke(visible(name)),
      body,
      action: t.owner.revoke,
      danger: true,
      run,
    });
  const title = <Name text={name} mono={keyOf !== undefined} />;
  const place =
    keyOf === session().name
      ? links.myKeys()
      : may("admin:ListUsers") && links.access("users", keyOf ?? name);
  return (
    <li class="setting owner-row">
      <Icon class="muted" name={keyOf === undefined ? "user" : "key"} />
      <div class="grow">
        <div class="row">
          <strong class="owner-title">{place ? <a href={place}>{title}</a> : title}</strong>
          {keyOf !== undefined && <span class="muted small">{t.owner.keyOf(visible(keyOf))}</span>}
        </div>
        {given ? (
          <p class="muted">{accessWords(given)}</p>
        ) : policy ? (
          <Disclosure title={t.owner.ownPolicy}>
            <PolicySummary kind="key" document={policy} />
          </Disclosure>
        ) : (
          <p class="muted">{t.owner.policyUnknown}</p>
        )}
      </div>
      {revoke && (
        <Button small label={t.owner.revokeThis(visible(name))} onClick={() => void ask()}>
          {t.owner.revoke}
        </Button>
      )}
    </li>
  );
}

export function Applications({ scope }: { scope: Scope }) {
  const give = () =>
    openDialog((close) => <AppAccess bucket={scope.bucket} onClose={close} />).then(scope.changed);
  const button = (
    <Button kind="primary" icon="key" onClick={() => void give()}>
      {t.owner.giveAccess}
    </Button>
  );
  return (
    <Section title={t.owner.applications} description={t.owner.applicationsMean} actions={button}>
      <Loaded load={useStored(scope, listApplications)}>
        {(applications) => (
          <ul class="settings owner-rows" aria-label={t.owner.applications}>
            {applications.map((one) => (
              <ApplicationRow key={one.name} scope={scope} application={one} />
            ))}
            {applications.length === 0 && <li class="setting muted">{t.owner.noApplications}</li>}
          </ul>
        )}
      </Loaded>
    </Section>
  );
}
