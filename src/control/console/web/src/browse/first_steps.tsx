// The greeting of an empty store. It is for who may make a bucket; others see nothing of it.
import type { ComponentChildren } from "preact";

import { call } from "../api";
import { AppAccess, NewBucket } from "../owner";
import { links } from "../router";
import { t } from "../texts";
import { Button, Card, ErrorBox, Icon, LinkButton, classes, openDialog, useLoad } from "../ui";

interface StepProps {
  number: number;
  title: string;
  hint: string;
  isDone?: boolean;
  children: ComponentChildren;
}

function Step({ number, title, hint, isDone, children }: StepProps) {
  return (
    <li class={classes("browse-step", isDone ? "tone-ok" : "tone-accent")}>
      <span class="browse-step-mark" aria-hidden="true">
        {isDone ? <Icon name="check" /> : number}
      </span>
      <h3>
        {title}
        {isDone && <span class="for-readers">{t.browse.stepDone}</span>}
      </h3>
      <p class="muted">{hint}</p>
      <div class="row">{children}</div>
    </li>
  );
}

/** `primary`: its first button is the filled one of the screen. */
export function FirstSteps({ primary }: { primary?: boolean }) {
  const load = useLoad((signal) => call("buckets", { limit: 20 }, signal), []);
  if (!load.data?.may_create) {
    return <ErrorBox error={load.error} title={t.browse.bucketsFailed} retry={load.reload} />;
  }
  const { buckets } = load.data;
  const bucket = buckets.find((card) => card.may_list)?.name;
  const create = () => void openDialog((close) => <NewBucket onClose={close} />);
  const giveAccess = () =>
    void openDialog((close) => <AppAccess bucket={bucket ?? ""} onClose={close} />);
  const hasFiles = buckets.some((card) => (card.usage?.objects ?? 0) > 0);
  return (
    <Card title={t.browse.firstSteps} description={t.browse.firstStepsHint}>
      <ol class="browse-steps">
        <Step
          number={1}
          title={t.browse.stepBucket}
          hint={t.browse.stepBucketHint}
          isDone={bucket !== undefined}
        >
          {bucket === undefined && (
            <Button kind={primary ? "primary" : "plain"} icon="plus" onClick={create}>
              {t.browse.newBucket}
            </Button>
          )}
        </Step>
        <Step
          number={2}
          title={t.browse.stepUpload}
          hint={t.browse.stepUploadHint}
          isDone={hasFiles}
        >
          {bucket !== undefined && (
            <LinkButton href={links.bucket(bucket)}>{t.browse.uploadFiles}</LinkButton>
          )}
          <LinkButton href={links.myKeys("connect")}>{t.browse.connectTool}</LinkButton>
        </Step>
        <Step number={3} title={t.browse.stepKey} hint={t.browse.stepKeyHint}>
          <Button disabled={bucket === undefined} onClick={giveAccess}>
            {t.browse.makeKey}
          </Button>
        </Step>
      </ol>
    </Card>
  );
}
