// A dialog that may start a job.
import type { ComponentChildren } from "preact";

import { openDialog } from "../ui";

export interface AskProps {
  onStart: () => void;
  onClose: () => void;
}

/** Resolves when the dialog closes, with whether the job has started. */
export async function ask(render: (props: AskProps) => ComponentChildren): Promise<boolean> {
  let hasStarted = false;
  await openDialog((onClose) => render({ onClose, onStart: () => (hasStarted = true) }));
  return hasStarted;
}
