// Roles: their list, and who may take one and what it allows.
import { useMemo } from "preact/hooks";

import { may } from "../api";
import { PolicySummary } from "../owner";
import { links } from "../router";
import { t } from "../texts";
import {
  Badge,
  Button,
  Card,
  Code,
  Disclosure,
  Empty,
  Facts,
  Loaded,
  Name,
  Page,
  formatDuration,
  openDialog,
  useLoad,
  visible,
} from "../ui";
import { ask, useChanges } from "./changes";
import { type Holder, linkTo } from "./entities";
import { HeldPolicies } from "./held_policies";
import { CreateLink, Listing, NameLink, Overview, WhenCreating, crumbsTo } from "./listing";
import { iamRights, myRole, unlessDenied } from "./rights";
import { EditRole, NewRole } from "./role_dialogs";
import {
  type Provider,
  type Role,
  bareName,
  deleteRole,
  findRole,
  listProviders,
  listRoles,
} from "./role_store";
import { shellWord } from "./tools";
import { trustIn } from "./trust";
import { trustInWords } from "./trust_fields";

/** Who may not list the providers can still write a trust policy as text. */
async function visibleProviders(signal: AbortSignal): Promise<Provider[]> {
  return (await unlessDenied(listProviders(signal))) ?? [];
}

function Creating({ onClose }: { onClose: () => void }) {
  const load = useLoad((signal) => visibleProviders(signal), []);
  return (
    <Loaded load={load}>
      {(providers) => <NewRole providers={providers} onClose={onClose} />}
    </Loaded>
  );
}

export function Roles() {
  const load = useLoad((signal) => listRoles(signal), [], useChanges());
  const mayCreate = iamRights().changes;
  return (
    <Overview
      part="roles"
      about={t.access.rolesAbout}
      actions={mayCreate && <CreateLink>{t.access.createRole}</CreateLink>}
    >
      <Loaded load={load} failed={t.access.rolesFailed}>
        {(roles) => (
          <Listing
            label={t.access.parts.roles}
            search={t.access.search}
            rows={roles}
            columns={[
              {
                title: t.ui.name,
                width: "30%",
                cell: ({ name }) => (
                  <NameLink icon="tag" name={name} href={linkTo({ kind: "Role", name })} />
                ),
              },
              {
                title: t.access.takers,
                narrow: "bare",
                cell: ({ trust }) => (
                  <span class="access-words">{trustInWords(trustIn(trust))}</span>
                ),
              },
              {
                title: t.access.longestSession,
                width: "10rem",
                cell: ({ seconds }) => formatDuration(seconds),
              },
            ]}
            empty={
              <Empty icon="tag" title={t.access.noRoles}>
                {t.access.noRolesHint}
              </Empty>
            }
          />
        )}
      </Loaded>
      {mayCreate && <WhenCreating>{(close) => <Creating onClose={close} />}</WhenCreating>}
    </Overview>
  );
}

function Takers({ role, providers }: { role: Role; providers: Provider[] }) {
  const trust = trustIn(role.trust);
  const offerers = providers.filter(({ sign_on }) =>
    sign_on?.roles.some((name) => name.toLowerCase() === role.name.toLowerCase()),
  );
  const signOn = offerers.map(({ name }) => (
    <a key={name} href={links.access("providers", bareName(name))}>
      <Name wrap text={bareName(name)} />
    </a>
  ));
  const edit = () =>
    void openDialog((close) => <EditRole role={role} providers={providers} onClose={close} />);
  const command = `aws sts assume-role --role-arn ${shellWord(role.arn)} --role-session-name example`;
  return (
    <Card
      title={t.access.takers}
      actions={
        iamRights().changes && (
          <Button icon="edit" onClick={edit}>
            {t.access.edit}
          </Button>
        )
      }
    >
      {trust.kind === "text" && <PolicySummary kind="trust" document={role.trust} />}
      <Facts
        facts={[
          trust.kind !== "text" && [t.access.trusted, trustInWords(trust)],
          may("admin:ListProviders") &&
            trust.kind !== "users" && [
              t.access.signOn,
              signOn.length > 0 ? <div class="row">{signOn}</div> : t.access.notOffered,
            ],
          [t.access.longestSession, formatDuration(role.seconds)],
          [t.access.arn, <Name mono wrap text={role.arn} />],
        ]}
      />
      {trust.kind !== "text" && (
        <Disclosure title={t.access.trustPolicy}>
          <Code label={t.access.trustPolicy} text={role.trust} />
          {trust.kind === "users" && <Code titled label={t.access.assume} text={command} />}
        </Disclosure>
      )}
    </Card>
  );
}

export function RolePage({ name }: { name: string }) {
  const load = useLoad(
    (signal) => Promise.all([findRole(name, signal), visibleProviders(signal)]),
    [name],
    useChanges(),
  );
  const holder = useMemo((): Holder => ({ kind: "Role", name }), [name]);
  const description = load.data?.[0].description;
  const isMine = name === myRole();
  const erase = () =>
    ask({
      title: t.access.deleteTitle(visible(name)),
      body: isMine ? t.access.deleteOwnRoleBody : t.access.deleteRoleBody,
      action: t.access.delete,
      typeName: name,
      holders: [holder],
      leaveTo: links.access("roles"),
      run: () => deleteRole(name),
    });
  return (
    <Page
      title={name}
      crumbs={crumbsTo("roles")}
      badges={isMine && <Badge tone="info">{t.access.thisSession}</Badge>}
      description={description && <Name wrap text={description} />}
      actions={
        load.hasData &&
        iamRights().changes && (
          <Button kind="danger" onClick={erase}>
            {t.access.delete}
          </Button>
        )
      }
    >
      <Loaded load={load}>
        {([role, providers]) => (
          <>
            <Takers role={role} providers={providers} />
            <HeldPolicies holder={holder} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
