// Draws one PDF with pdf.js. This is no part of the page: it runs in a frame that has no origin and
// no network, so it asks the page for each file. pdf.js's engine for the scripts of a PDF is not
// in the build.
import * as pdfjs from "pdfjs-dist/legacy/build/pdf.mjs";
import { EventBus, PDFLinkService, PDFViewer } from "pdfjs-dist/legacy/web/pdf_viewer.mjs";
import "pdfjs-dist/legacy/web/pdf_viewer.css";

import type { ToPage, ToViewer } from "./messages";
import "./viewer.css";

// pdf.js appends the name of an icon, which becomes the fragment: all notes get this one.
const NOTE_ICON =
  "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 24 24'>" +
  "<path d='M3 4h18v13H11l-5 4v-4H3z' fill='gold' stroke='black'/></svg>#";
const FIT = "page-width";

let port: MessagePort;
const tell = (message: ToPage) => port.postMessage(message);

const awaited = new Map<string, ((bytes: ArrayBuffer) => void)[]>();

class FilesFromPage {
  fetch({ filename: name }: { filename: string }): Promise<Uint8Array<ArrayBuffer>> {
    return new Promise((resolve) => {
      awaited.set(name, [...(awaited.get(name) ?? []), (bytes) => resolve(new Uint8Array(bytes))]);
      tell({ is: "need", name });
    });
  }
}

const container = document.getElementById("pages") as HTMLDivElement;
const eventBus = new EventBus();
const linkService = new PDFLinkService({ eventBus, ignoreDestinationZoom: true });
linkService.externalLinkEnabled = false;
const viewer = new PDFViewer({
  container,
  eventBus,
  linkService,
  annotationMode: pdfjs.AnnotationMode.ENABLE, // forms are drawn, but cannot be filled
  annotationEditorMode: pdfjs.AnnotationEditorType.DISABLE,
  enableAutoLinking: false,
  imageResourcesPath: NOTE_ICON,
  removePageBorders: true,
});
linkService.setViewer(viewer);

function fit(): void {
  if (container.clientWidth > 0) viewer.currentScaleValue = FIT;
}

function tellPlace(): void {
  tell({ is: "at", page: viewer.currentPageNumber, pages: viewer.pagesCount });
}

function obey({ data: message }: MessageEvent<ToViewer>): void {
  if (message.is === "file") awaited.get(message.name)?.shift()?.(message.bytes);
  else if (message.is === "zoom") viewer.updateScale({ steps: message.steps });
  else fit();
}

async function show(data: Uint8Array): Promise<void> {
  const code = await new FilesFromPage().fetch({ filename: "worker.js" });
  const url = URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
  pdfjs.GlobalWorkerOptions.workerPort = new Worker(url);
  const pdf = await pdfjs.getDocument({ data, BinaryDataFactory: FilesFromPage }).promise;
  await pdf.getPage(1); // the viewer would only log that there is none
  eventBus.on("pagechanging", tellPlace);
  eventBus.on("pagesinit", () => {
    viewer.currentScaleValue = FIT;
    tellPlace();
  });
  viewer.setDocument(pdf);
  linkService.setDocument(pdf);
}

onresize = () => {
  if (viewer.currentScaleValue === FIT) fit();
  viewer.update();
};

onmessage = ({ source, data, ports }: MessageEvent<Uint8Array>) => {
  if (source !== parent || !ports[0]) return;
  onmessage = null;
  port = ports[0];
  port.onmessage = obey;
  show(data).catch((error: unknown) => {
    const isLocked = error instanceof Error && error.name === "PasswordException";
    tell({ is: isLocked ? "locked" : "damaged" });
  });
};
