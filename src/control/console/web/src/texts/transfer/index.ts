// Uploads, previews, links, and jobs that copy, move, delete or restore.
import { copying } from "./copying";
import { deleting } from "./deleting";
import { preview } from "./preview";
import { questions } from "./questions";
import { share } from "./share";
import { tray } from "./tray";
import { uploads } from "./uploads";

export const transfer = {
  ...tray,
  ...questions,
  ...uploads,
  ...copying,
  ...deleting,
  ...preview,
  ...share,
};
