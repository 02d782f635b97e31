// What stands on the feed of changes: the audit log, the history of a file, and webhooks.
import "./feed.css";

export { Audit, isAuditInMenu } from "./audit";
export { FileHistory } from "./history";
export { ReadsSetting } from "./reads";
export { Webhooks } from "./webhooks";
