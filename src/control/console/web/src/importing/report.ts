// Saves the whole report of an import, which the node writes.
import type { ImportReportPiece } from "api-types";

import { admin, keepSessionAlive } from "../api";
import { saveParts } from "../browse/download";

/** No file is saved unless all pieces were read. */
export async function saveReport(number: number, format: "txt" | "json"): Promise<void> {
  const asked = { number, as_json: format === "json" };
  const parts: BlobPart[] = [];
  const release = keepSessionAlive();
  try {
    for (let after: string | null = ""; after !== null;) {
      const piece: ImportReportPiece = await admin("POST /v1/imports/report", { ...asked, after });
      parts.push(new Blob([piece.text]));
      after = piece.next;
    }
  } finally {
    release();
  }
  saveParts(parts, `import-${number}.${format}`);
}
