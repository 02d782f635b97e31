// What a bucket of the second site allows without consent.
import type { SiteAllowance } from "api-types";
import { useState } from "preact/hooks";

import { admin, may } from "../api";
import { change, changes } from "../operator/status";
import { useStore } from "../store";
import { t } from "../texts";
import {
  Button,
  Checkbox,
  Dialog,
  Field,
  Input,
  Loaded,
  Name,
  Section,
  Table,
  openDialog,
  useLoad,
} from "../ui";

type Allowance = Required<SiteAllowance>;

const KINDS = ["unlocks", "tags", "public_acls", "deletes"] as const;
const NOTHING: Allowance = {
  bucket: "",
  unlocks: false,
  tags: false,
  public_acls: false,
  deletes: false,
};

interface AllowProps {
  /** What the buckets allow now. */
  all: readonly SiteAllowance[];
  before?: SiteAllowance;
  onClose: () => void;
}

function AllowDialog({ all, before, onClose }: AllowProps) {
  const [typed, setTyped] = useState<Partial<Allowance>>({ ...before });
  const stored = all.find(({ bucket }) => bucket === typed.bucket?.trim());
  const allowed = { ...NOTHING, ...stored, ...typed };
  const submit = () => change("POST /v1/site/allow", { ...allowed, bucket: allowed.bucket.trim() });
  return (
    <Dialog
      edits={before && allowed}
      title={before ? t.sites.changeAllowed(before.bucket) : t.sites.allow}
      description={t.sites.allowMeans}
      submit={t.owner.save}
      onSubmit={submit}
      onClose={onClose}
    >
      {!before && (
        <Field label={t.sites.bucket}>
          <Input
            required
            value={allowed.bucket}
            onChange={(bucket) => setTyped({ ...typed, bucket })}
          />
        </Field>
      )}
      {KINDS.map((kind) => (
        <Checkbox
          key={kind}
          label={t.sites.allowances[kind]}
          checked={allowed[kind]}
          onChange={(isOn) => setTyped({ ...typed, [kind]: isOn })}
        />
      ))}
    </Dialog>
  );
}

export function Allowances() {
  const load = useLoad((signal) => admin("GET /v1/site/allowances", {}, signal), [], {
    refresh: useStore(changes),
  });
  const all = load.data?.buckets ?? [];
  const askAllow = (before?: SiteAllowance) =>
    void openDialog((close) => <AllowDialog all={all} before={before} onClose={close} />);
  const steers = load.hasData && may("admin:AllowAtSite");
  const edit = (one: SiteAllowance) => (
    <Button
      small
      icon="edit"
      label={t.sites.changeAllowed(one.bucket)}
      onClick={() => askAllow(one)}
    />
  );
  return (
    <Section
      title={t.sites.allowed}
      description={t.sites.allowedAbout}
      actions={steers && <Button onClick={() => askAllow()}>{t.sites.allow}</Button>}
    >
      <Loaded load={load}>
        {({ buckets }) =>
          buckets.length > 0 && (
            <Table
              label={t.sites.allowed}
              rows={buckets}
              rowKey={({ bucket }) => bucket}
              actions={steers ? edit : undefined}
              columns={[
                { title: t.sites.bucket, cell: ({ bucket }) => <Name text={bucket} /> },
                {
                  title: t.sites.allowed,
                  narrow: "bare",
                  cell: (one) =>
                    KINDS.filter((kind) => one[kind]).map((kind) => (
                      <div>{t.sites.allowances[kind]}</div>
                    )),
                },
              ]}
            />
          )
        }
      </Loaded>
    </Section>
  );
}
