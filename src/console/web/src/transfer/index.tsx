// Uploads, downloads, previews, links, and jobs that copy, move or delete.
import "./transfer.css";

import { t } from "../texts";

/** The frame shows it in its lower corner, on every screen. */
export function Tray() {
  return <section hidden aria-label={t.transfer.title} />;
}
