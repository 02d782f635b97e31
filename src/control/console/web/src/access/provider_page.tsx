// One provider: its approval, its single sign-on with the roles in their order, and its tokens.
import { useState } from "preact/hooks";

import { call, iam, may, session } from "../api";
import { redirectUri } from "../api/session";
import { href, links, useRoute } from "../router";
import { t } from "../texts";
import {
  Button,
  Card,
  ErrorBox,
  Facts,
  LinkButton,
  Loaded,
  Loading,
  Menu,
  Name,
  Notice,
  Page,
  Section,
  Table,
  confirm,
  formatList,
  openDialog,
  useLoad,
  visible,
} from "../ui";
import { ask, change, changeAtOnce, useChanges } from "./changes";
import { linkTo, notFound } from "./entities";
import { NameLink, crumbsTo } from "./listing";
import { namesOf, pick } from "./picker";
import { EditClient, RedirectUri, TokenDialog } from "./provider_forms";
import { ApprovalBadge, mayUseGuide } from "./providers";
import { iamRights, mayChange, myRole } from "./rights";
import {
  type Provider,
  bareName,
  changeOfferedRoles,
  deleteProvider,
  listRoles,
  mayPutProvider,
  providerNamed,
  putProvider,
} from "./role_store";
import { trustIn } from "./trust";
import { trustInWords } from "./trust_fields";

async function findProvider(name: string, signal: AbortSignal): Promise<Provider> {
  const provider = await providerNamed(name, signal);
  if (!provider) throw notFound(name);
  if (provider.audiences) return provider;
  const answer = await iam(
    "GetOpenIDConnectProvider",
    { OpenIDConnectProviderArn: provider.arn },
    signal,
  );
  return { ...provider, audiences: answer.all("ClientIDList", "member").map(({ value }) => value) };
}

function isMyWayIn({ name, sign_on }: Provider): boolean {
  if (myRole() === `oidc:${bareName(name).replaceAll("/", ":")}`) return true;
  return sign_on?.roles.some((role) => role === myRole()) ?? false;
}

/** Root approves whatever it saves, so it is asked before all else. */
function mayEdit(provider: Provider): boolean {
  return mayPutProvider() && (provider.approved === true || session().kind !== "root");
}

function Approval({ provider }: { provider: Provider }) {
  const approve = () =>
    void confirm({
      title: t.access.approveTitle,
      body: t.access.approveBody(visible(provider.name)),
      action: t.access.approve,
      run: () => change(() => putProvider(provider, {})),
    });
  return (
    <Notice
      tone="warning"
      title={t.access.waitsForRoot}
      actions={
        session().kind === "root" && (
          <Button small onClick={approve}>
            {t.access.approve}
          </Button>
        )
      }
    >
      {t.access.waitsForRootHint}
    </Notice>
  );
}

/** The first step of signing in makes the node ask the provider for its addresses. */
function ConnectionTest({ provider, attempt }: { provider: string; attempt: number }) {
  const load = useLoad(
    (signal) =>
      call("sign-on-begin", { provider: bareName(provider), redirect_uri: redirectUri() }, signal),
    [provider],
    { refresh: attempt },
  );
  if (load.loading) return <Loading />;
  if (load.error !== undefined) return <ErrorBox error={load.error} title={t.access.testFailed} />;
  return (
    <Notice alert tone="ok" title={t.access.testPassed}>
      {t.access.testPassedHint}
    </Notice>
  );
}

function OfferedRoles({ provider, names }: { provider: Provider; names: string[] }) {
  const seesRoles = iamRights().readsRoles;
  const load = useLoad(
    async (signal) => (seesRoles ? listRoles(signal) : undefined),
    [seesRoles],
    useChanges(),
  );
  const edit = (how: (roles: string[]) => string[]) => changeOfferedRoles(provider.name, how);
  const move = (name: string, to: number) =>
    changeAtOnce(
      () => edit((roles) => roles.filter((one) => one !== name).toSpliced(to, 0, name)),
      t.access.reordered,
    );
  const add = () =>
    pick({
      title: t.access.addRoles,
      description: t.access.addRolesAbout,
      label: t.access.parts.roles,
      submit: t.access.add,
      options: namesOf(listRoles, names),
      each: (name) => edit((roles) => [...roles, name]),
    });
  const remove = (name: string) =>
    ask({
      title: t.access.unofferTitle(visible(name)),
      body: t.access.unofferBody,
      action: t.access.remove,
      holders: [{ kind: "Role", name }],
      run: () => edit((roles) => roles.filter((one) => one !== name)),
    });
  const menu = (name: string) => {
    const at = names.indexOf(name);
    return (
      <Menu
        label={t.access.actionsFor(visible(name))}
        items={[
          {
            label: t.access.earlier,
            icon: "arrowUp",
            disabled: at === 0,
            onSelect: () => move(name, at - 1),
          },
          {
            label: t.access.later,
            icon: "arrowDown",
            disabled: at === names.length - 1,
            onSelect: () => move(name, at + 1),
          },
          { label: t.access.remove, icon: "close", danger: true, onSelect: () => remove(name) },
        ]}
      />
    );
  };
  const takers = (name: string) => {
    const role = load.data?.find((one) => one.name.toLowerCase() === name.toLowerCase());
    return role ? trustInWords(trustIn(role.trust)) : t.access.roleGone;
  };
  const actions = mayEdit(provider) && (
    <>
      <Button onClick={add}>{t.access.addRoles}</Button>
      {iamRights().changes && (
        <LinkButton href={href(["access", "roles"], { new: "1", provider: provider.arn })}>
          {t.access.createRole}
        </LinkButton>
      )}
    </>
  );
  return (
    <Section
      title={t.access.offeredRoles}
      description={t.access.offeredRolesAbout}
      actions={actions}
    >
      <ErrorBox error={load.error} title={t.access.rolesFailed} retry={load.reload} />
      <Table
        label={t.access.offeredRoles}
        rows={names}
        rowKey={(name) => name}
        columns={[
          {
            title: t.ui.name,
            width: "35%",
            cell: (name) => (
              <NameLink
                icon="tag"
                name={name}
                href={seesRoles ? linkTo({ kind: "Role", name }) : undefined}
              />
            ),
          },
          !!load.data && {
            title: t.access.takers,
            narrow: "bare",
            cell: (name) => <span class="access-words">{takers(name)}</span>,
          },
        ]}
        actions={mayEdit(provider) && names.length > 1 ? menu : undefined}
      />
    </Section>
  );
}

function SignOn({ provider }: { provider: Provider }) {
  const { sign_on: signOn } = provider;
  const [tests, setTests] = useState(useRoute().query.test ? 1 : 0);
  if (!signOn) {
    const setUp = mayEdit(provider) && mayUseGuide() && (
      <LinkButton href={href(["access", "sign-on"], { url: provider.name })}>
        {t.access.setUpSignOn}
      </LinkButton>
    );
    return <Card title={t.access.signOn} description={t.access.signOnOff} actions={setUp} />;
  }
  const switchOff = () =>
    ask({
      title: t.access.switchOffTitle,
      body: t.access.switchOffBody,
      action: t.access.switchOff,
      holders: signOn.roles.map((name) => ({ kind: "Role", name })),
      run: () => putProvider(provider, { client_id: "" }),
    });
  const actions = (
    <>
      {provider.approved && <Button onClick={() => setTests(tests + 1)}>{t.access.test}</Button>}
      {mayEdit(provider) && (
        <Menu
          label={t.access.changeSignOn}
          items={[
            {
              label: t.access.edit,
              icon: "edit",
              onSelect: () =>
                void openDialog((close) => <EditClient provider={provider} onClose={close} />),
            },
            { label: t.access.switchOff, icon: "close", danger: true, onSelect: switchOff },
          ]}
        >
          {t.access.change}
        </Menu>
      )}
    </>
  );
  return (
    <>
      <Card title={t.access.signOn} actions={actions}>
        {tests > 0 && provider.approved && (
          <ConnectionTest provider={provider.name} attempt={tests} />
        )}
        <Facts
          facts={[
            [t.access.buttonLabel, <Name wrap text={signOn.label} />],
            [t.access.clientId, <Name wrap mono text={signOn.client_id} />],
            [t.access.clientSecret, signOn.has_client_secret ? t.access.stored : t.access.none],
            [t.access.scopes, <Name wrap text={signOn.scopes} />],
          ]}
        />
        <RedirectUri />
      </Card>
      <OfferedRoles provider={provider} names={signOn.roles} />
    </>
  );
}

function Tokens({ provider }: { provider: Provider }) {
  const { audiences = [], keys, arn, name } = provider;
  const edit = () =>
    void openDialog((close) => <TokenDialog provider={provider} onClose={close} />);
  return (
    <Card
      title={t.access.tokens}
      description={t.access.tokensAbout}
      actions={
        mayEdit(provider) && (
          <Button icon="edit" onClick={edit}>
            {t.access.edit}
          </Button>
        )
      }
    >
      <Facts
        facts={[
          name !== bareName(name) && [t.access.issuer, <Name wrap mono text={name} />],
          [
            t.access.audienceList,
            formatList(
              [...new Set([...audiences, provider.sign_on?.client_id ?? ""])]
                .filter(Boolean)
                .map(visible),
            ) || t.access.none,
          ],
          provider.token_rules !== undefined && [
            t.access.withoutRole,
            provider.token_rules.map(({ audience, policy_claim: claim, policies }) => (
              <div key={audience}>
                {claim
                  ? t.access.policiesByClaim(visible(audience), visible(claim))
                  : t.access.policiesForAll(visible(audience), formatList(policies))}
              </div>
            )),
          ],
          keys !== undefined && [
            t.access.publicKeys,
            keys === "given" ? t.access.keysGiven : t.access.keysFetched,
          ],
          [t.access.arn, <Name wrap mono text={arn} />],
        ]}
      />
    </Card>
  );
}

export function ProviderPage({ name }: { name: string }) {
  const load = useLoad((signal) => findProvider(name, signal), [name], useChanges());
  const provider = load.data;
  const erase = (provider: Provider) =>
    ask({
      title: t.access.deleteTitle(visible(name)),
      body: t.access.deleteProviderBody,
      action: t.access.delete,
      typeName: name,
      endsMySession: isMyWayIn(provider),
      leaveTo: links.access("providers"),
      run: () => deleteProvider(provider),
    });
  return (
    <Page
      title={name}
      crumbs={crumbsTo("providers")}
      badges={provider && <ApprovalBadge provider={provider} />}
      actions={
        provider &&
        mayChange("admin:DeleteProvider") && (
          <Button kind="danger" onClick={() => erase(provider)}>
            {t.access.delete}
          </Button>
        )
      }
    >
      <Loaded load={load}>
        {(provider) => (
          <>
            {provider.approved === false && <Approval provider={provider} />}
            {may("admin:ListProviders") ? (
              <SignOn provider={provider} />
            ) : (
              <Notice>{t.access.signOnHidden}</Notice>
            )}
            <Tokens provider={provider} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
