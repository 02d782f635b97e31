// Previews.

export const preview = {
  browserCannotShow: "Your browser cannot show this file. Download it to open it.",
  emptyFile: "This file is empty.",
  enlarge: "Enlarge",
  firstBytes: (size: string) => `The first ${size}`,
  fitWidth: "Fit width",
  largeFile: "This file is large, so it is loaded only if you ask.",
  lastBytes: (size: string) => `The last ${size}`,
  noPdfViewer: "The viewer could not be loaded. Load the page again, or download the file.",
  noPreview: "There is no preview for this kind of file.",
  notPreviewed: "The preview could not be loaded",
  pageOf: (page: number, pages: number) => `Page ${page} of ${pages}`,
  pdfIsDamaged: "This file is damaged, or it is no PDF.",
  pdfIsLocked: "This PDF needs a password. Download it to open it.",
  previewOf: (name: string) => `Preview of ${name}`,
  showEnd: "Show the end",
  showPreview: "Show preview",
  showStart: "Show the start",
  tooLargeToShow: "This file is too large for a preview. Download it to open it.",
  zoomIn: "Zoom in",
  zoomOut: "Zoom out",
};
