// A PDF in a sandboxed frame, with the buttons for it. A PDF may have taken the viewer over, so
// the page gives it only files of pdf.js, and shows none of its words.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";

import { unzippedFile } from "../api/http";
import { t } from "../texts";
import { Button, Loading } from "../ui";
import type { ToPage, ToViewer } from "./messages";
import "./pdf.css";

const FILE_OF_VIEWER = /^[\w-]+\.\w+$/;
// A frame also "loads" if it shows the error of a proxy. A viewer would speak at once.
const SILENCE_MS = 30_000;

export function Pdf({ bytes, label }: { bytes: Uint8Array; label: string }) {
  const { port1: port, port2: portOfViewer } = useMemo(() => new MessageChannel(), []);
  const [place, setPlace] = useState<string | undefined>(undefined);
  const [failure, setFailure] = useState<string | undefined>(undefined);
  const silence = useRef<number | undefined>(undefined);
  useEffect(() => () => port.close(), [port]);
  const tell = (message: ToViewer) => port.postMessage(message);
  const notLoaded = () => setFailure(t.transfer.noPdfViewer);

  const hear = ({ data: message }: MessageEvent<ToPage>) => {
    clearTimeout(silence.current);
    if (message.is === "need" && FILE_OF_VIEWER.test(message.name)) {
      const { name } = message;
      unzippedFile(`pdf/${name}.gz`).then((bytes) => tell({ is: "file", name, bytes }), notLoaded);
    } else if (message.is === "at" && [message.page, message.pages].every(Number.isInteger)) {
      setPlace(t.transfer.pageOf(message.page, message.pages));
    } else {
      setFailure(message.is === "locked" ? t.transfer.pdfIsLocked : t.transfer.pdfIsDamaged);
    }
  };
  const begin = (frame: HTMLIFrameElement) => {
    if (port.onmessage) return notLoaded(); // another document has replaced the viewer
    port.onmessage = hear;
    silence.current = setTimeout(notLoaded, SILENCE_MS);
    frame.contentWindow?.postMessage(bytes, "*", [portOfViewer]); // it has no origin to name
  };

  if (failure !== undefined) return <p class="muted">{failure}</p>;
  const zoom = (steps: number) => () => tell({ is: "zoom", steps });
  return (
    <div class="pdf">
      <iframe
        title={label}
        sandbox="allow-scripts"
        src="pdf/viewer.html"
        onLoad={(event) => begin(event.currentTarget)}
      />
      {place === undefined ? (
        <Loading />
      ) : (
        <div class="row">
          <span class="grow muted small">{place}</span>
          <Button small icon="minus" label={t.transfer.zoomOut} onClick={zoom(-2)} />
          <Button small icon="plus" label={t.transfer.zoomIn} onClick={zoom(2)} />
          <Button small kind="quiet" onClick={() => tell({ is: "fit" })}>
            {t.transfer.fitWidth}
          </Button>
        </div>
      )}
    </div>
  );
}
