// What a job has to ask or to tell at length: whether to replace a file, and what has failed.
import { useState } from "preact/hooks";

import { t } from "../texts";
import {
  Checkbox,
  Dialog,
  Loading,
  Name,
  Notice,
  formatBytes,
  formatTime,
  useLoad,
  visible,
} from "../ui";
import type { Job, Question } from "./job";
import { fileAt, once } from "./listing";
import { nameOf, parentOf, pathOf } from "./places";
import { reasonOf } from "./reasons";
import { versioningOf } from "./versioning";

const MOST_LISTED = 200;

export function ReplaceDialog({ job, question }: { job: Job; question: Question }) {
  const { about, bucket, key, answer } = question;
  const words = t.transfer.questions[about];
  const [isForAll, setForAll] = useState(false);
  const folder = { bucket, prefix: parentOf(key) };
  const { data } = useLoad(
    async (signal) => {
      // Who may only write learns nothing of this, and is asked all the same.
      const [facts, file] = await Promise.all([
        versioningOf({ bucket, prefix: parentOf(key) }, signal).catch(() => undefined),
        fileAt(once(signal), bucket, key).catch(() => undefined),
      ]);
      return { versioning: facts?.versioning ?? "unknown", file };
    },
    [bucket, key],
  );
  return (
    <Dialog
      title={words.title(visible(nameOf(key)))}
      description={words.description(visible(pathOf(folder)))}
      submit={words.submit}
      dismiss={t.transfer.skip}
      disabled={!data}
      danger={data && data.versioning !== "enabled"}
      footer={
        job.total !== 1 && (
          <Checkbox label={t.transfer.forAll} checked={isForAll} onChange={setForAll} />
        )
      }
      onSubmit={() => answer(true, isForAll)}
      onClose={() => answer(false, isForAll)}
    >
      {data?.file && (
        <p>
          {t.transfer.fileThere(formatBytes(data.file.size), formatTime(data.file.modified_ms))}
        </p>
      )}
      {data ? (
        <Notice tone={data.versioning === "enabled" ? "info" : "warning"}>
          {about === "file"
            ? t.transfer.oldContent[data.versioning]
            : t.transfer.nullGoes[data.versioning === "suspended" ? "suspended" : "unknown"]}
        </Notice>
      ) : (
        <Loading />
      )}
    </Dialog>
  );
}

export function FailuresDialog({ job, onClose }: { job: Job; onClose: () => void }) {
  const listed = job.failures.slice(0, MOST_LISTED);
  return (
    <Dialog
      size="wide"
      title={job.plan.words.failed(t.transfer.amount(job.failed, 0))}
      submit={job.canRetry ? t.ui.retry : undefined}
      dismiss={t.ui.close}
      onSubmit={() => job.retry()}
      onClose={onClose}
    >
      <ul class="transfer-failures" tabIndex={0} aria-label={t.transfer.failures}>
        {listed.map(({ key, error }, at) => (
          <li key={at}>
            <Name wrap text={key} />
            <div class="muted small lines">{reasonOf(error)}</div>
          </li>
        ))}
      </ul>
      {job.failed > listed.length && (
        <p class="muted">{t.transfer.andMore(job.failed - listed.length)}</p>
      )}
    </Dialog>
  );
}
