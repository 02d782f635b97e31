// Uploads, previews, links, and jobs that copy, move, delete or restore.
import "./transfer.css";

export { announceChange, useChanges } from "./changes";
export { Concerns } from "./concerns";
export { askCopy, askMove, askRename } from "./copy_dialogs";
export { askDelete, askDeleteVersion, undelete } from "./delete_dialogs";
export { once } from "./listing";
export { NewFolder } from "./new_folder";
export { type Head, type Metadata, copyObject, headObject, isPacked } from "./objects";
export type { FileVersion, Folder, Picked } from "./places";
export { planCopy } from "./plans";
export { Preview } from "./preview";
export { emptyBucket } from "./removal";
export { RestoreBanner, lastRestore } from "./restore_banner";
export { askRestore, askRestoreVersion } from "./restoring";
export { askShare } from "./share";
export { Tray } from "./tray";
export { DropZone, pickFiles, pickFolder } from "./uploads";
export { mayUndelete } from "./versioning";
