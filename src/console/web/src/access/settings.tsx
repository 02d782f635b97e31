// The settings that hold for all buckets of the cluster.
import { useState } from "preact/hooks";

import { type AdminAnswer, admin, may } from "../api";
import { t } from "../texts";
import {
  Badge,
  Button,
  Code,
  Dialog,
  Loaded,
  Notice,
  RadioCards,
  Setting,
  Settings,
  Switch,
  confirm,
  formatCount,
  openDialog,
  useLoad,
} from "../ui";
import { change, useChanges } from "./changes";
import { Overview, someOf } from "./listing";

type Values = AdminAnswer<"GET /v1/settings">;

function set(name: string, value: string): Promise<unknown> {
  return change(() => admin("POST /v1/settings/set", { name, value }));
}

function PublicAccess({ isBlocked }: { isBlocked: boolean }) {
  const title = t.access.blockPublic;
  const toggle = (isOn: boolean) =>
    void confirm({
      title: isOn ? t.access.blockTitle : t.access.unblockTitle,
      body: isOn ? t.access.blockBody : t.access.unblockBody,
      action: isOn ? t.access.block : t.access.allow,
      danger: !isOn,
      run: () => set("block-public-access", isOn ? "on" : "off"),
    });
  return (
    <Setting
      title={title}
      state={
        <Badge tone={isBlocked ? "ok" : "neutral"}>{isBlocked ? t.access.on : t.access.off}</Badge>
      }
      explanation={t.access.blockAbout}
      control={
        may("admin:SetSetting") && (
          <Switch hideLabel label={title} checked={isBlocked} onChange={toggle} />
        )
      }
    />
  );
}

function OwnershipDialog({ old, onClose }: { old: string; onClose: () => void }) {
  const [value, setValue] = useState(old);
  const options = Object.entries(t.access.ownerships).map(([value, words]) => ({
    value,
    ...words,
  }));
  return (
    <Dialog
      edits={value}
      title={t.access.ownership}
      description={t.access.ownershipDialogAbout}
      submit={t.access.save}
      onSubmit={() => set("default-object-ownership", value)}
      onClose={onClose}
    >
      <RadioCards label={t.access.newBuckets} value={value} onChange={setValue} options={options} />
    </Dialog>
  );
}

function Ownership({ value }: { value: string }) {
  const words = Object.entries(t.access.ownerships).find(([name]) => name === value)?.[1];
  const edit = () => void openDialog((close) => <OwnershipDialog old={value} onClose={close} />);
  return (
    <Setting
      title={t.access.ownership}
      state={<Badge>{words?.label ?? value}</Badge>}
      explanation={t.access.ownershipAbout}
      control={may("admin:SetSetting") && <Button onClick={edit}>{t.access.change}</Button>}
    />
  );
}

function retentionInWords(value: string): string {
  const [, amount, unit] = /^(\d+)([dy])$/.exec(value) ?? [];
  if (amount === undefined) return value === "off" ? t.access.noLimit : value;
  return unit === "d" ? t.access.days(Number(amount)) : t.access.years(Number(amount));
}

function Retention({ values }: { values: Values }) {
  const { "max-retention": value, longer_default_retention: longer } = values;
  return (
    <Setting
      title={t.access.maxRetention}
      state={<Badge>{retentionInWords(value)}</Badge>}
      explanation={t.access.maxRetentionAbout}
    >
      <Code
        label={t.access.command}
        text={`hamster settings set max-retention ${value === "off" ? "10y" : value} -data-dir /var/lib/hamster`}
      />
      {longer && (
        <Notice tone="warning">
          {t.access.longerDefaults(formatCount(longer.count), someOf(longer.buckets))}
        </Notice>
      )}
    </Setting>
  );
}

export function ClusterSettings() {
  const load = useLoad((signal) => admin("GET /v1/settings", {}, signal), [], useChanges());
  return (
    <Overview part="settings" about={t.access.settingsAbout}>
      <Loaded load={load}>
        {(values) => (
          <div class="access-column">
            <Settings>
              <PublicAccess isBlocked={values["block-public-access"] === "on"} />
              <Ownership value={values["default-object-ownership"]} />
              <Retention values={values} />
            </Settings>
          </div>
        )}
      </Loaded>
    </Overview>
  );
}
