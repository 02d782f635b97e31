// Shows the content of a file. Nothing in it runs, and nothing in it reaches another host: see
// content.ts for what it can become.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";

import { Pdf } from "../pdf";
import { t } from "../texts";
import { Button, Dialog, Loaded, classes, formatBytes, openDialog, useLoad, visible } from "../ui";
import { type Content, type Previewed, TEXT_BYTES, contentOf } from "./content";
import { nameOf } from "./places";

// Control characters but for tabs and line ends, and those that reorder the text around them.
const HIDDEN = /[^\P{Cc}\t\n\r]|[\u202A-\u202E\u2066-\u2069]/gu;

function Text({ text, isEnd, label }: { text: string; isEnd?: boolean; label: string }) {
  const ref = useRef<HTMLPreElement>(null);
  useEffect(() => {
    if (isEnd) ref.current?.scrollTo({ top: ref.current.scrollHeight });
  }, [isEnd]);
  const shown = useMemo(() => text.replace(HIDDEN, visible), [text]);
  return (
    <pre ref={ref} dir="ltr" role="group" tabIndex={0} aria-label={label} data-scrolls>
      {shown}
    </pre>
  );
}

function Body({ content, label }: { content: Content; label: string }) {
  const [hasFailed, setFailed] = useState(false);
  const onError = () => setFailed(true);
  if (hasFailed) return <p class="muted">{t.transfer.browserCannotShow}</p>;
  switch (content.is) {
    case "text":
      return <Text text={content.text} isEnd={content.isEnd} label={label} />;
    case "image":
      return <img src={content.url} alt={label} onError={onError} />;
    case "audio":
      return (
        <audio controls preload="metadata" src={content.url} aria-label={label} onError={onError} />
      );
    case "video":
      return (
        <video
          controls
          playsInline
          preload="metadata"
          src={content.url}
          aria-label={label}
          onError={onError}
        />
      );
    case "pdf":
      return <Pdf bytes={content.bytes} label={label} />;
    case "large":
      return <p class="muted">{t.transfer.largeFile}</p>;
    case "none":
      return <p class="muted">{content.why}</p>;
  }
}

interface PreviewProps {
  file: Previewed;
  /** For a dialog. Else it fits the side panel, and offers to enlarge it. */
  large?: boolean;
}

function FilePreview({ file, large = false }: PreviewProps) {
  const { bucket, key, version, size } = file;
  const [end, setEnd] = useState(false);
  const [isWanted, setWanted] = useState(large);
  const load = useLoad(
    (signal) => contentOf({ bucket, key, version, size }, { end, large: isWanted }, signal),
    [bucket, key, version, size, end, isWanted],
  );
  const name = visible(nameOf(key));
  const enlarge = () =>
    void openDialog((close) => (
      <Dialog size="full" title={name} onClose={close}>
        <Preview file={file} large />
      </Dialog>
    ));
  return (
    <div class={classes("transfer-preview", large && "transfer-large")}>
      <Loaded load={load} failed={t.transfer.notPreviewed}>
        {(content) => {
          const isPart = content.is === "text" && content.isPart;
          const grows = !large && ["text", "image", "pdf"].includes(content.is);
          return (
            <>
              <div class="transfer-content">
                <Body content={content} label={t.transfer.previewOf(name)} />
              </div>
              <div class="row transfer-under">
                <span class="grow muted small">
                  {isPart &&
                    (end ? t.transfer.lastBytes : t.transfer.firstBytes)(formatBytes(TEXT_BYTES))}
                </span>
                {isPart && !content.isPacked && (
                  <Button small kind="quiet" onClick={() => setEnd(!end)}>
                    {end ? t.transfer.showStart : t.transfer.showEnd}
                  </Button>
                )}
                {content.is === "large" && (
                  <Button small onClick={() => setWanted(true)}>
                    {t.transfer.showPreview}
                  </Button>
                )}
                {grows && (
                  <Button small kind="quiet" icon="eye" onClick={enlarge}>
                    {t.transfer.enlarge}
                  </Button>
                )}
              </div>
            </>
          );
        }}
      </Loaded>
    </div>
  );
}

export function Preview(props: PreviewProps) {
  const { bucket, key, version, etag } = props.file;
  return <FilePreview key={JSON.stringify([bucket, key, version, etag])} {...props} />;
}
