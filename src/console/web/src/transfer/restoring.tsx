// Brings old versions back by copying them, so that the present ones stay as versions. Where
// versioning is suspended a copy would destroy one, so nothing is restored there.
import { t } from "../texts";
import { Dialog, Loaded, Notice, formatTime, useLoad } from "../ui";
import { type AskProps, ask } from "./ask";
import { noteChange } from "./changes";
import { amountOf, isNothing } from "./delete_dialogs";
import { Job, type Outcome } from "./job";
import { fileAt, filesOf, measure, once, totalOf } from "./listing";
import { Losses, useRisks } from "./losses";
import { copyObject, headOfSource } from "./objects";
import { type FileVersion, type Picked, parentOf, titleOf } from "./places";
import { versioningOf } from "./versioning";

/** A time, or one version of the one file that is picked. */
type Past = { atMs: number } | { version: string };

async function restoreFile(job: Job, key: string, version: string | undefined): Promise<Outcome> {
  const { bucket } = job.plan.place;
  if (version === undefined) throw new Error(t.transfer.notThereThen);
  const from = { bucket, key, version };
  const head = await headOfSource(job, from);
  await copyObject(job, { from, head, to: { bucket, key }, condition: {} });
  noteChange(bucket, key);
  return "done";
}

function startRestore(picked: Picked, past: Past, total?: number): void {
  const { bucket } = picked;
  const job = new Job({ words: t.transfer.restoreWords, what: titleOf(picked), place: picked });
  job.total = total;
  const atMs = "atMs" in past ? past.atMs : undefined;
  void job.run(() =>
    job.each(filesOf(job, picked, atMs), async ({ key, version: listed }) => {
      if ("version" in past) return restoreFile(job, key, past.version);
      const version = listed ?? (await fileAt(job, bucket, key, atMs))?.version ?? undefined;
      const isCurrent =
        version !== undefined && (await fileAt(job, bucket, key))?.version === version;
      return isCurrent ? "skipped" : restoreFile(job, key, version);
    }),
  );
}

function RestoreDialog({
  picked,
  past,
  onStart,
  onClose,
}: AskProps & { picked: Picked; past: Past }) {
  const atMs = "atMs" in past ? past.atMs : undefined;
  const load = useLoad(
    async (signal) => {
      const counting = measure(filesOf(once(signal), picked, atMs));
      const [found, facts] = await Promise.all([counting, versioningOf(picked, signal)]);
      return { found, ...facts, isSafe: ["enabled", "unknown"].includes(facts.versioning) };
    },
    [picked, atMs],
  );
  const { data } = load;
  const risks = useRisks(picked);
  const start = () => {
    startRestore(picked, past, data && totalOf(data.found));
    onStart();
  };
  return (
    <Dialog
      title={(atMs === undefined ? t.transfer.restoreVersionTitle : t.transfer.restoreTitle)(
        titleOf(picked),
      )}
      submit={t.transfer.restore}
      disabled={!data?.isSafe || isNothing(data.found) || !risks.data}
      onSubmit={start}
      onClose={onClose}
    >
      <Loaded load={load} failed={t.transfer.notCounted}>
        {({ found, versioning, isSafe }) => {
          if (!isSafe) return <Notice tone="warning">{t.transfer.restoreNeedsVersioning}</Notice>;
          if (isNothing(found)) return <p>{t.transfer.nothingThen}</p>;
          return (
            <>
              <p>
                {atMs === undefined
                  ? t.transfer.willRestoreVersion
                  : t.transfer.willRestore(amountOf(found), formatTime(atMs, "second"))}
              </p>
              <Notice tone={versioning === "enabled" ? "info" : "warning"}>
                {versioning === "enabled" ? t.transfer.restoreKeeps : t.transfer.oldContent.unknown}
              </Notice>
              <Losses sparesVersions load={risks} />
            </>
          );
        }}
      </Loaded>
    </Dialog>
  );
}

/** Files that came later stay. */
export function askRestore(picked: Picked, atMs: number): Promise<boolean> {
  return ask((props) => <RestoreDialog {...props} picked={picked} past={{ atMs }} />);
}

export function askRestoreVersion(file: FileVersion & { version: string }): Promise<boolean> {
  const { bucket, key, version } = file;
  const picked = { bucket, prefix: parentOf(key), folders: [], files: [{ key }] };
  return ask((props) => <RestoreDialog {...props} picked={picked} past={{ version }} />);
}
