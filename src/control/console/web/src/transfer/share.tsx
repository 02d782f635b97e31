// The dialog that makes a link to one file, for people without a key.
import { useState } from "preact/hooks";

import { UrlDoubt } from "../access/url_doubt";
import { type CallAnswer, call } from "../api";
import { t } from "../texts";
import {
  Checkbox,
  Code,
  CopyButton,
  Dialog,
  Field,
  Notice,
  Select,
  formatDuration,
  formatTime,
  openDialog,
  visible,
} from "../ui";
import { type FileVersion, nameOf } from "./places";

const HOUR_S = 3600;
const DAY_S = 24 * HOUR_S;
const DURATIONS_S = [HOUR_S / 4, HOUR_S, 6 * HOUR_S, DAY_S, 3 * DAY_S, 7 * DAY_S];

function ShareDialog({ file, onClose }: { file: FileVersion; onClose: () => void }) {
  const { bucket, key, version } = file;
  const [seconds, setSeconds] = useState(DAY_S);
  const [download, setDownload] = useState(false);
  const [link, setLink] = useState<CallAnswer<"share"> | undefined>(undefined);
  const title = t.transfer.shareTitle(visible(nameOf(key)));
  if (link) {
    return (
      <Dialog
        key="link"
        footer={
          <CopyButton kind="primary" text={link.url}>
            {t.transfer.copyLink}
          </CopyButton>
        }
        title={title}
        description={t.transfer.linkEnds(formatTime(link.ends_ms, "second"))}
        onClose={onClose}
      >
        <Code label={t.transfer.link} text={link.url} />
        {link.is_shortened && <Notice tone="warning">{t.transfer.linkIsShortened}</Notice>}
        <UrlDoubt />
        <p class="muted">{t.transfer.linkEndsEarlier}</p>
      </Dialog>
    );
  }
  const create = async () => {
    setLink(await call("share", { bucket, key, version, seconds, download }));
    return false;
  };
  return (
    <Dialog
      title={title}
      description={version === undefined ? t.transfer.shareHint : t.transfer.shareVersionHint}
      submit={t.transfer.createLink}
      onSubmit={create}
      onClose={onClose}
    >
      <Field label={t.transfer.validFor}>
        <Select
          value={String(seconds)}
          options={DURATIONS_S.map((value) => ({
            value: String(value),
            label: formatDuration(value),
          }))}
          onChange={(value) => setSeconds(Number(value))}
        />
      </Field>
      <Checkbox
        label={t.transfer.asDownload}
        hint={t.transfer.asDownloadHint}
        checked={download}
        onChange={setDownload}
      />
      <UrlDoubt />
    </Dialog>
  );
}

export function askShare(file: FileVersion): void {
  void openDialog((close) => <ShareDialog file={file} onClose={close} />);
}
