// Whether all objects are encrypted, as `hamster encrypt` has it; then the keys.
import type { Status } from "api-types";
import { useState } from "preact/hooks";

import { admin, may } from "../api";
import { useStore } from "../store";
import { t } from "../texts";
import {
  Badge,
  Button,
  ErrorBox,
  NotFound,
  Notice,
  Page,
  Setting,
  Settings,
  confirm,
  formatBytes,
  toast,
  useAction,
  useLoad,
} from "../ui";
import { MasterKeys } from "./master_keys";
import { OutdatesBackups } from "./node_questions";
import { Rotations } from "./rotations";
import { WithStatus, change, changes } from "./status";
import { Prose } from "./words";
import { Reencoding } from "./work";

/** Counting what is not encrypted reads a row for each object. With more, the user asks for it. */
const COUNTED_UNASKED = 100_000;
const COUNT_EVERY_MS = 30_000;

function KeepTheKey() {
  return (
    <Notice tone="warning">
      <Prose text={t.operator.keepTheKey} />
    </Notice>
  );
}

function NewObjects({ isOn }: { isOn: boolean }) {
  const action = isOn ? t.operator.turnOff : t.operator.turnOn;
  const toggle = () =>
    confirm({
      title: isOn ? t.operator.turnOffTitle : t.operator.turnOnTitle,
      body: (
        <div class="stack">
          <p>{isOn ? t.operator.turnOffHint : t.operator.turnOnHint}</p>
          {!isOn && <KeepTheKey />}
        </div>
      ),
      action,
      danger: isOn,
      run: () => change("POST /v1/encryption", { do: isOn ? "off" : "on" }),
    });
  return (
    <Setting
      title={t.operator.newObjects}
      explanation={isOn ? t.operator.newEncrypted : t.operator.newOnRequest}
      state={
        isOn ? (
          <Badge tone="ok" icon="lock">
            {t.operator.encrypted}
          </Badge>
        ) : (
          <Badge>{t.operator.onRequest}</Badge>
        )
      }
      control={
        may("admin:SetEncryption") && (
          <Button kind={isOn ? "plain" : "primary"} onClick={() => void toggle()}>
            {action}
          </Button>
        )
      }
    />
  );
}

function encryptOlder() {
  return confirm({
    title: t.operator.encryptOlderTitle,
    body: (
      <div class="stack">
        <p>{t.operator.encryptOlderHint}</p>
        <KeepTheKey />
        <OutdatesBackups />
      </div>
    ),
    action: t.operator.encryptOlder,
    run: () => change("POST /v1/encryption", { do: "existing" }),
  });
}

function OlderObjects({ status }: { status: Status }) {
  const reencode = status.cluster?.layout?.reencode;
  const running = reencode?.encrypts ? reencode : undefined;
  const mayChange = may("admin:SetEncryption");
  const isSmall = status.objects <= COUNTED_UNASKED;
  const [isAsked, setAsked] = useState(false);
  const counts = mayChange && (isSmall || isAsked) && !running;
  const { data, error, loading, reload } = useLoad(
    async (signal) => (counts ? admin("POST /v1/encryption", { do: "look" }, signal) : undefined),
    [counts],
    { every: isSmall ? COUNT_EVERY_MS : undefined, refresh: useStore(changes) },
  );
  const stop = useAction(async () => {
    await change("POST /v1/encryption", { do: "stop" });
    toast(t.operator.encryptingStopped);
  });
  const left = data?.blobs_left;
  const explain = () => {
    if (running) return t.operator.olderUnderWay;
    if (left === 0) return t.operator.allEncrypted;
    if (left)
      return t.operator.notEncrypted(t.operator.amount(left, formatBytes(data.bytes_left ?? 0)));
    if (!mayChange) return t.operator.mayNotCount;
    return counts && loading ? t.operator.counting : t.operator.notCounted;
  };
  const control = running ? (
    <Button busy={stop.busy} onClick={() => stop.run()}>
      {t.operator.stopEncrypting}
    </Button>
  ) : (
    <>
      {!isSmall && (
        <Button busy={isAsked && loading} onClick={() => (isAsked ? reload() : setAsked(true))}>
          {t.operator.countNow}
        </Button>
      )}
      {left !== 0 && <Button onClick={() => void encryptOlder()}>{t.operator.encryptOlder}</Button>}
    </>
  );
  return (
    <Setting
      title={t.operator.storedObjects}
      explanation={explain()}
      state={
        left === 0 &&
        status.objects > 0 && (
          <Badge tone="ok" icon="lock">
            {t.operator.encrypted}
          </Badge>
        )
      }
      control={mayChange && control}
    >
      {running && <Reencoding reencode={running} />}
      <ErrorBox error={error} retry={reload} />
      <ErrorBox error={stop.error} />
    </Setting>
  );
}

export function Encryption({ path }: { path: readonly string[] }) {
  if (path.length > 0) return <NotFound />;
  return (
    <Page narrow title={t.operator.encryption} description={t.operator.encryptionHint}>
      {may("admin:GetStatus") && (
        <WithStatus>
          {(status) => (
            <Settings>
              <NewObjects isOn={status.encrypts_all} />
              <OlderObjects status={status} />
            </Settings>
          )}
        </WithStatus>
      )}
      <MasterKeys />
      {may("admin:GetRotation") && <Rotations />}
    </Page>
  );
}
