// The remotes. The server never tells a secret key or a CA, so the form sends only new ones.
import type { RemoteInfo } from "api-types";
import { useState } from "preact/hooks";

import { admin, may } from "../api";
import {
  AddressAndKeys,
  LimitField,
  NO_STORE,
  type OtherStore,
  RareFields,
  limitText,
} from "../importing/store_fields";
import { change, changes } from "../operator/status";
import { useStore } from "../store";
import { t } from "../texts";
import {
  Button,
  Checkbox,
  Dialog,
  Disclosure,
  Empty,
  Field,
  Input,
  Loaded,
  Menu,
  Name,
  Section,
  Table,
  changedFields,
  confirm,
  formatCount,
  openDialog,
  sentenceOf,
  toast,
  useLoad,
} from "../ui";

function storeOf(remote: RemoteInfo): OtherStore {
  const { url, region, virtual_hosted: isVirtualHosted, bytes_per_second: limit } = remote;
  return { ...NO_STORE, url, region, isVirtualHosted, limit };
}

function RemoteForm({ before, onClose }: { before?: RemoteInfo; onClose: () => void }) {
  const [name, setName] = useState(before?.name ?? "");
  const [store, setStore] = useState(before ? storeOf(before) : NO_STORE);
  const [dropsCa, setDropsCa] = useState(false);
  const [accepted, setAccepted] = useState(before?.accepted ?? []);
  const isNewUrl = store.url.trim() !== before?.url;
  const submit = async () => {
    const saved = await change(before ? "POST /v1/remotes/set" : "POST /v1/remotes/add", {
      name: name.trim(),
      url: isNewUrl ? store.url.trim() : undefined,
      access_key_id: store.accessKey.trim() || undefined,
      secret_access_key: store.secretKey.trim() || undefined,
      session_token: store.sessionToken.trim() || undefined,
      ca: store.ca.trim() || (dropsCa ? "" : undefined),
      ...changedFields(before, {
        region: store.region.trim(),
        virtual_hosted: store.isVirtualHosted,
        bytes_per_second: store.limit,
      }),
      accept:
        accepted.join() === (before?.accepted.join() ?? "") ? undefined : ["none", ...accepted],
    });
    if (!saved.warning) return toast(t.replication.saved(saved.name));
    const why = <p class="replication-text">{sentenceOf(saved.warning)}</p>;
    void openDialog((close) => (
      <Dialog title={t.replication.savedBut(saved.name)} description={why} onClose={close} />
    ));
  };
  return (
    <Dialog
      edits={before && [store, dropsCa, accepted]}
      title={before ? t.replication.changeRemote(before.name) : t.replication.addRemote}
      submit={t.owner.save}
      onSubmit={submit}
      onClose={onClose}
    >
      {!before && (
        <Field
          label={t.ui.name}
          hint={t.replication.nameHint}
          error={!/^[\w.-]*$/.test(name.trim()) && t.webhooks.badName}
        >
          <Input required maxLength={64} value={name} onChange={setName} />
        </Field>
      )}
      <AddressAndKeys
        store={store}
        onChange={setStore}
        needsKeys={isNewUrl}
        keysHint={before ? t.replication.keysKept : t.replication.keysHint}
      />
      <LimitField limit={store.limit} onChange={(limit) => setStore({ ...store, limit })} />
      <Disclosure title={t.store.advanced}>
        <RareFields
          store={store}
          onChange={setStore}
          caHint={before?.has_ca ? t.replication.keptHint : undefined}
        >
          {before?.has_ca && (
            <Checkbox label={t.replication.dropCa} checked={dropsCa} onChange={setDropsCa} />
          )}
        </RareFields>
      </Disclosure>
      <Disclosure title={t.replication.acceptedDifferences}>
        {Object.entries(t.replication.acceptable).map(([kind, label]) => (
          <Checkbox
            key={kind}
            label={label}
            checked={accepted.includes(kind)}
            onChange={(on) =>
              setAccepted(on ? [...accepted, kind] : accepted.filter((one) => one !== kind))
            }
          />
        ))}
      </Disclosure>
    </Dialog>
  );
}

function askRemote(before?: RemoteInfo): void {
  void openDialog((close) => <RemoteForm before={before} onClose={close} />);
}

function askRemove({ name, links }: RemoteInfo): void {
  const title = t.replication.askRemove(name);
  if (links > 0) {
    void openDialog((close) => (
      <Dialog title={title} description={t.replication.inUse} onClose={close} />
    ));
    return;
  }
  void confirm({
    title,
    body: t.replication.removeMeans,
    action: t.webhooks.remove,
    danger: true,
    run: () => change("POST /v1/remotes/remove", { name }),
  });
}

function actionsOf(remote: RemoteInfo) {
  return (
    <Menu
      label={t.owner.actionsFor(remote.name)}
      items={[
        may("admin:PutRemote") && {
          label: t.owner.change,
          icon: "edit",
          onSelect: () => askRemote(remote),
        },
        may("admin:DeleteRemote") && {
          label: t.webhooks.remove,
          icon: "trash",
          danger: true,
          onSelect: () => askRemove(remote),
        },
      ]}
    />
  );
}

export function Remotes() {
  const load = useLoad((signal) => admin("GET /v1/remotes", {}, signal), [], {
    refresh: useStore(changes),
  });
  const add = load.hasData && may("admin:PutRemote") && (
    <Button kind="primary" icon="plus" onClick={() => askRemote()}>
      {t.replication.addRemote}
    </Button>
  );
  return (
    <Section title={t.replication.remotes} description={t.replication.remotesAbout} actions={add}>
      <Loaded load={load}>
        {({ remotes }) => (
          <Table
            label={t.replication.remotes}
            rows={remotes}
            rowKey={({ name }) => name}
            empty={<Empty icon="server" title={t.replication.noRemotes} />}
            actions={may("admin:PutRemote", "admin:DeleteRemote") ? actionsOf : undefined}
            columns={[
              {
                title: t.ui.name,
                cell: ({ name, url }) => (
                  <>
                    <Name text={name} />
                    <div class="muted small">
                      <Name text={url} />
                    </div>
                  </>
                ),
              },
              {
                title: t.access.accessKey,
                width: "13rem",
                cell: (remote) => <Name mono text={remote.access_key_id} />,
              },
              {
                title: t.replication.limit,
                width: "7rem",
                align: "end",
                cell: (remote) => limitText(remote.bytes_per_second),
              },
              {
                title: t.frame.buckets,
                width: "6rem",
                align: "end",
                cell: ({ links }) => formatCount(links),
              },
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}
