// `hamster rotate-secret` and `rotate-ca`. What is to be done after a rotation is shown in the
// browser that began it until the user has seen it, also after a reload.
import type { RotationProgress } from "api-types";

import { admin, may, session } from "../api";
import { Remembered } from "../storage";
import { useStore } from "../store";
import { t } from "../texts";
import { Button, Loaded, Notice, Section, Setting, Settings, confirm, useLoad } from "../ui";
import { EVERY_MS, change, changes } from "./status";
import { Manual, Prose } from "./words";
import { Job } from "./work";

const KINDS = [
  {
    what: "secret",
    needs: "admin:RotateSecret",
    route: "POST /v1/rotate-secret",
    words: t.operator.secretRotation,
  },
  {
    what: "ca",
    needs: "admin:RotateCa",
    route: "POST /v1/rotate-ca",
    words: t.operator.caRotation,
  },
] as const;

type Kind = (typeof KINDS)[number];

function begun({ what }: Kind) {
  return new Remembered<true>(`rotation-${what}-${session().cluster_id}`);
}

function note(kind: Kind, isBegun: boolean): void {
  begun(kind).set(isBegun || undefined);
  changes.set(changes.get() + 1);
}

function Rotation({ kind, now, isDone }: { kind: Kind; now: RotationProgress; isDone: boolean }) {
  const { what, needs, route, words } = kind;
  const rotate = () =>
    confirm({
      title: words.question,
      body: (
        <div class="stack">
          <p>{words.how}</p>
          <Notice tone="warning">
            <Prose text={words.warning} />
          </Notice>
        </div>
      ),
      action: words.action,
      run: async () => {
        await change(route, {});
        note(kind, true);
      },
    });
  const detail =
    now.waits_for.length > 0
      ? t.operator.waitsFor(now.waits_for.join("; "))
      : t.operator.resealed(now.resealed);
  const seen = (
    <Button small onClick={() => note(kind, false)}>
      {words.seen}
    </Button>
  );
  return (
    <Setting
      title={words.title}
      explanation={<Prose text={words.about} />}
      control={
        may(needs) && (
          <Button disabled={now.what !== ""} onClick={() => void rotate()}>
            {words.action}
          </Button>
        )
      }
    >
      {now.what === what && <Job title={words.running} detail={detail} />}
      {isDone && (
        <Notice alert tone={what === "secret" ? "warning" : "ok"} title={words.done} actions={seen}>
          <Prose text={words.afterwards} />
        </Notice>
      )}
    </Setting>
  );
}

export function Rotations() {
  const load = useLoad(
    async (signal) => {
      // Read first: an answer from before the start would look like the end.
      const awaited = KINDS.filter((kind) => begun(kind).get());
      const now = await admin("GET /v1/rotation", {}, signal);
      return { now, done: awaited.filter(({ what }) => what !== now.what) };
    },
    [],
    { every: EVERY_MS, refresh: useStore(changes) },
  );
  return (
    <Section title={t.operator.secrets} description={t.operator.secretsHint}>
      <Loaded load={load} failed={t.operator.rotationFailed}>
        {({ now, done }) => (
          <Settings>
            {KINDS.map((kind) => (
              <Rotation key={kind.what} kind={kind} now={now} isDone={done.includes(kind)} />
            ))}
          </Settings>
        )}
      </Loaded>
      <Manual page="docs/guides/encryption.md#after-a-theft" />
    </Section>
  );
}
