// What the page and the viewer in its frame tell each other. The page's first message to the frame
// has the bytes of the PDF, and the port for these.

export type ToViewer =
  { is: "file"; name: string; bytes: ArrayBuffer } | { is: "zoom"; steps: number } | { is: "fit" };

export type ToPage =
  | { is: "need"; name: string } // a file of pdf.js, as build.mjs names it
  | { is: "at"; page: number; pages: number }
  | { is: "locked" }
  | { is: "damaged" };
