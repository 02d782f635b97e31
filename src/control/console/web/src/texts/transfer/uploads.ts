// Uploads.
import { language } from "../grammar";

export const uploads = {
  chooseFile: "Choose the file",
  chooseThis: (name: string) => `Choose “${name}” to continue its upload.`,
  discard: "Discard",
  dropHere: "Drop to upload to",
  gathering: (files: number) => `Looking for files: ${files.toLocaleString(language)}`,
  notDiscarded: "The upload could not be discarded",
  otherFile: "This is another file",
  reading: (name: string, share: string) => `Checking “${name}”: ${share}`,
  unfinished: (what: string) => `Unfinished upload: ${what}`,
  unfinishedBatch:
    "Some files may be missing. Upload the same again: merge folders, and skip files that exist.",
  unfinishedFile: (sent: string, size: string) =>
    `${sent} of ${size} has arrived. Choose or drop the same file again to send the rest.`,
};
