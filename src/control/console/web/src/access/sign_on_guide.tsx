// From nothing to a team that signs in through its provider: the provider, a role and its rights
// in one form. If a step fails, what the others have made is deleted again.
import { useState } from "preact/hooks";

import { admin } from "../api";
import { go, href, useRoute } from "../router";
import { t } from "../texts";
import { Button, Card, ErrorBox, Form, Loaded, Page, useAction, useLoad } from "../ui";
import { change, orUndo } from "./changes";
import { GrantFields, firstGrant, isComplete } from "./grant";
import { NameField, crumbsTo } from "./listing";
import {
  ApprovalNote,
  type Client,
  ClientFields,
  RedirectUri,
  UrlField,
  changeOf,
  clientOf,
} from "./provider_forms";
import { type RoleWish, createRole } from "./role_dialogs";
import { type Provider, bareName, listProviders, providerNamed, putProvider } from "./role_store";
import { NO_TRUST } from "./trust";
import { PeopleFields, SessionField, WORKING_DAY_S } from "./trust_fields";

async function setUp(url: string, client: Client, role: RoleWish): Promise<void> {
  const old = await providerNamed(url);
  if (old?.sign_on) throw new Error(t.access.signOnThere);
  const switchOn = () =>
    putProvider(
      { name: url, audiences: old?.audiences },
      { ...changeOf(client), roles: [role.name] },
    );
  if (old) return createRole(role, switchOn);
  // A trust policy can only name a provider that exists.
  await switchOn();
  const rest = () => createRole(role, () => Promise.resolve());
  await orUndo(url, rest, () => admin("POST /v1/providers/delete", { name: url }));
}

function Steps({ providers }: { providers: Provider[] }) {
  const [url, setUrl] = useState(useRoute().query.url ?? "");
  const [client, setClient] = useState(clientOf());
  const [trust, setTrust] = useState(NO_TRUST);
  const [grant, setGrant] = useState(() => firstGrant("Role"));
  const [name, setName] = useState("team");
  const [seconds, setSeconds] = useState(WORKING_DAY_S);
  const finish = useAction(async () => {
    await change(() =>
      setUp(url, client, { name, trust: { ...trust, provider: url }, grant, seconds }),
    );
    go(href(["access", "providers", bareName(url)], { test: "1" }), { replace: true });
  });
  return (
    <Form onSubmit={() => isComplete(grant) && finish.run()}>
      <Card title={t.access.step1} description={t.access.step1About}>
        <RedirectUri />
      </Card>
      <Card title={t.access.step2} description={t.access.step2About}>
        <UrlField value={url} onChange={setUrl} />
        <ApprovalNote provider={providers.find((one) => one.name === url)} />
        <ClientFields value={client} onChange={setClient} />
      </Card>
      <Card title={t.access.step3} description={t.access.step3About}>
        <PeopleFields value={trust} onChange={setTrust} />
        <GrantFields kind="Role" value={grant} onChange={setGrant} />
        <div class="grid">
          <NameField label={t.access.roleName} value={name} onChange={setName} />
          <SessionField value={seconds} onChange={setSeconds} />
        </div>
      </Card>
      <ErrorBox error={finish.error} title={t.access.notSetUp} />
      <div>
        <Button type="submit" kind="primary" busy={finish.busy} disabled={!isComplete(grant)}>
          {t.access.switchOn}
        </Button>
      </div>
    </Form>
  );
}

export function SignOnGuide() {
  const load = useLoad((signal) => listProviders(signal), []);
  return (
    <Page
      narrow
      title={t.access.setUpSignOn}
      crumbs={crumbsTo("providers")}
      description={t.access.guideAbout}
    >
      <Loaded load={load}>{(providers) => <Steps providers={providers} />}</Loaded>
    </Page>
  );
}
