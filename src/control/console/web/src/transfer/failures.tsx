// The list of what has failed in a job.
import { t } from "../texts";
import { Dialog, Name } from "../ui";
import type { Job } from "./job";
import { reasonOf } from "./reasons";

const MOST_LISTED = 200;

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
