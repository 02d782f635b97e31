// The tray in the corner: the jobs that run or have something to tell, and the uploads that were
// cut off.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import { links } from "../router";
import { useStore } from "../store";
import { t } from "../texts";
import {
  Button,
  Icon,
  type IconName,
  Progress,
  type Tone,
  formatBytes,
  formatDuration,
  formatPercent,
  openDialog,
  toastError,
  useAction,
  useLoad,
  visible,
  Name,
} from "../ui";
import { FailuresDialog } from "./failures";
import { type Job, jobs } from "./job";
import { type Folder, nameOf, parentOf, pathOf } from "./places";
import { QuestionDialog } from "./questions";
import { reasonOf } from "./reasons";
import { discard } from "./send_file";
import { type Unfinished, abandoned, forget, unfinishedChanges } from "./unfinished";
import { resume } from "./uploads";

/** A job that ends sooner does not flash by. */
const SHOWN_AFTER_MS = 400;

interface EntryProps {
  icon?: IconName;
  tone?: Tone;
  title: string;
  place?: Folder;
  controls?: ComponentChildren;
  children?: ComponentChildren;
}

function Entry({ icon, tone = "neutral", title, place, controls, children }: EntryProps) {
  return (
    <li class={`transfer-entry tone-${tone}`}>
      {icon ? <Icon name={icon} class="toned" /> : <span class="spinner toned" />}
      <div class="transfer-title">
        <strong>{title}</strong>
        {place && (
          <a class="muted small" href={links.bucket(place.bucket, place.prefix)}>
            <Name text={pathOf(place)} />
          </a>
        )}
      </div>
      <div class="row nowrap transfer-controls">{controls}</div>
      <div class="stack tight small transfer-more">{children}</div>
    </li>
  );
}

/** Files and bytes count half each: either can be what takes the time. */
function shareOf({ handled, total, bytes, totalBytes }: Job): number | undefined {
  if (total === undefined) return undefined;
  const ofBytes = totalBytes > 0 ? bytes / totalBytes : undefined;
  if (total <= 1) return ofBytes;
  return (handled / total + (ofBytes ?? handled / total)) / 2;
}

function secondsLeft(job: Job): number {
  const filesSpeed = job.speedOf("files");
  const forFiles = filesSpeed > 0 ? ((job.total ?? 0) - job.handled) / filesSpeed : 0;
  return Math.max(1, forFiles, (job.totalBytes - job.bytes) / job.speedOf("bytes"));
}

function figuresOf(job: Job): string {
  const { handled, total, bytes, totalBytes } = job;
  const speed = job.speedOf("bytes");
  const moves = totalBytes > 0 && speed > 0 && !job.isPaused && job.trouble === undefined;
  return [
    total === undefined
      ? t.transfer.amount(handled, 0)
      : total > 1 && t.transfer.filesOf(handled, total),
    totalBytes > 0 && t.transfer.bytesOf(formatBytes(bytes), formatBytes(totalBytes)),
    moves && t.transfer.speed(formatBytes(speed)),
    moves && t.transfer.left(formatDuration(secondsLeft(job))),
  ]
    .filter(Boolean)
    .join(" · ");
}

function showFailures(job: Job): void {
  void openDialog((close) => <FailuresDialog job={job} onClose={close} />);
}

function Running({ job }: { job: Job }) {
  const { isPaused, trouble, plan } = job;
  const title = plan.words.doing(plan.what);
  const isCancelled = job.signal.aborted;
  const waits = !isPaused && !isCancelled && trouble !== undefined;
  const controls = (
    <>
      <Button
        small
        icon={isPaused ? "play" : "pause"}
        label={isPaused ? t.transfer.resume : t.transfer.pause}
        disabled={isCancelled}
        onClick={() => (isPaused ? job.resume() : job.suspend())}
      />
      <Button
        small
        icon="close"
        label={t.ui.cancel}
        disabled={isCancelled}
        onClick={() => job.cancel()}
      />
    </>
  );
  const state = isCancelled ? t.transfer.cancelling : isPaused && t.transfer.paused;
  return (
    <Entry
      icon={isPaused ? "pause" : undefined}
      tone={waits ? "warning" : "accent"}
      title={title}
      place={plan.place}
      controls={controls}
    >
      <Progress
        label={title}
        value={shareOf(job)}
        tone={waits ? "warning" : isPaused ? "neutral" : "accent"}
      />
      <div class="muted transfer-figures">
        {[state, job.note ?? figuresOf(job)].filter(Boolean).join(" · ")}
      </div>
      {waits && (
        <div class="toned" role="status">
          {t.transfer.waiting(reasonOf(trouble))}
        </div>
      )}
      {job.failed > 0 && (
        <div class="row">
          <Button small kind="danger" onClick={() => showFailures(job)}>
            {t.transfer.failedSoFar(job.failed)}
          </Button>
        </div>
      )}
    </Entry>
  );
}

function Ended({ job }: { job: Job }) {
  const { plan, failed, error, hasSucceeded } = job;
  const [first] = job.failures;
  const isBad = failed > 0 || error !== undefined;
  const isGood = hasSucceeded && (job.skipped === 0 || job.files > 0);
  let title = job.summary;
  if (job.signal.aborted) title = t.transfer.cancelled(plan.words.doing(plan.what));
  else if (error !== undefined) title = t.transfer.stopped(plan.words.doing(plan.what));
  else if (failed > 0) title = plan.words.failed(t.transfer.amount(failed, 0));
  return (
    <Entry
      icon={isBad ? "error" : isGood ? "ok" : "info"}
      tone={isBad ? "danger" : isGood ? "ok" : "neutral"}
      title={title}
      place={plan.isWhole && hasSucceeded ? undefined : plan.place}
      controls={<Button small icon="close" label={t.ui.dismiss} onClick={() => job.dismiss()} />}
    >
      {error !== undefined && <div class="lines">{reasonOf(error)}</div>}
      {first && (
        <div>
          <Name text={nameOf(first.key)} />
          <div class="muted lines">{reasonOf(first.error)}</div>
        </div>
      )}
      {!hasSucceeded && job.files > 0 && (
        <div class="muted">{t.transfer.wentThrough(job.files)}</div>
      )}
      {(first ?? job.undo) && (
        <div class="row">
          {job.canRetry && (
            <Button small onClick={() => job.retry()}>
              {t.ui.retry}
            </Button>
          )}
          {first && (
            <Button small onClick={() => showFailures(job)}>
              {t.transfer.showFailures}
            </Button>
          )}
          {job.undo && (
            <Button small onClick={job.undo}>
              {t.transfer.undo}
            </Button>
          )}
        </div>
      )}
    </Entry>
  );
}

function CutOff({ upload }: { upload: Unfinished }) {
  const { bucket } = upload;
  const drop = useAction(async () => {
    if (upload.is === "batch") forget(upload.id);
    else
      await discard(upload).catch((error: unknown) => toastError(t.transfer.notDiscarded, error));
  });
  if (upload.is === "batch") {
    const controls = <Button small icon="close" label={t.ui.dismiss} onClick={() => drop.run()} />;
    return (
      <Entry
        icon="warning"
        tone="warning"
        title={t.transfer.unfinished(upload.what)}
        place={upload}
        controls={controls}
      >
        <div class="muted">{t.transfer.unfinishedBatch}</div>
      </Entry>
    );
  }
  const title = t.transfer.unfinished(t.transfer.quoted(visible(nameOf(upload.key))));
  return (
    <Entry
      icon="warning"
      tone="warning"
      title={title}
      place={{ bucket, prefix: parentOf(upload.key) }}
    >
      <div class="muted">
        {t.transfer.unfinishedFile(
          formatPercent(upload.sent / upload.size),
          formatBytes(upload.size),
        )}
      </div>
      <div class="row">
        <Button small onClick={() => resume(upload)}>
          {t.transfer.chooseFile}
        </Button>
        <Button small kind="quiet" busy={drop.busy} onClick={() => drop.run()}>
          {t.transfer.discard}
        </Button>
      </div>
    </Entry>
  );
}

/** A job that has failed on it offers to try again, so it need not be shown twice. */
function isOfJob(upload: Unfinished, job: Job): boolean {
  if (upload.is !== "file" || upload.bucket !== job.plan.place.bucket) return false;
  return job.failures.some((failure) => failure.key === upload.key);
}

function stateOf(shown: readonly Job[], cutOff: number): string {
  const running = shown.filter((job) => job.isRunning);
  const troubled = cutOff + shown.filter((job) => job.failed > 0 || job.error !== undefined).length;
  if (troubled > 0) return t.transfer.needAttention(troubled);
  const share = running.length === 1 && running[0] ? shareOf(running[0]) : undefined;
  if (share !== undefined) return formatPercent(Math.min(share, 0.99));
  return running.length > 0 ? t.transfer.running(running.length) : "";
}

/** The frame shows it in its lower corner, on every screen. */
export function Tray() {
  const [isFolded, setFolded] = useState(false);
  const all = useStore(jobs);
  const left = useLoad(abandoned, [], { refresh: useStore(unfinishedChanges) }).data ?? [];
  const cutOff = left.filter((upload) => !all.some((job) => isOfJob(upload, job)));
  const shown = all.filter(
    (job) =>
      job.plan.stays === true ||
      !job.isRunning ||
      performance.now() - job.startedAt > SHOWN_AFTER_MS,
  );
  const asking = all.findLast((job) => job.question);
  return (
    <>
      {asking?.question && (
        <QuestionDialog key={asking.question} job={asking} question={asking.question} />
      )}
      {shown.length + cutOff.length > 0 && (
        <section class="transfer-tray" aria-label={t.transfer.title}>
          <div class="row nowrap transfer-head">
            <strong>{t.transfer.title}</strong>
            <span class="grow muted small">{stateOf(shown, cutOff.length)}</span>
            <Button
              small
              icon={isFolded ? "chevronUp" : "chevronDown"}
              label={isFolded ? t.transfer.unfold : t.transfer.fold}
              aria-expanded={!isFolded}
              onClick={() => setFolded(!isFolded)}
            />
          </div>
          <ul hidden={isFolded}>
            {shown.map((job) =>
              job.isRunning ? <Running key={job} job={job} /> : <Ended key={job} job={job} />,
            )}
            {cutOff.map((upload) => (
              <CutOff key={upload.id} upload={upload} />
            ))}
          </ul>
          <div class="for-readers" role="status">
            {t.transfer.news(
              shown.filter((job) => job.hasSucceeded).length,
              shown.filter((job) => !job.isRunning && !job.hasSucceeded).length,
            )}
          </div>
        </section>
      )}
    </>
  );
}
