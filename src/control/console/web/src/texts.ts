// Every text of the console, except the errors and reports that the server words.
//
// A text is a whole sentence or label; one with values is a function. Use it by its whole path,
// `t.section.name`: the linter finds unused texts that way. Users' text is passed in through
// `visible()`.
//
// Each section is a file in `texts`, or a folder there with a file for each screen.
import { access } from "./texts/access";
import { alerts } from "./texts/alerts";
import { audit } from "./texts/audit";
import { backups } from "./texts/backups";
import { browse } from "./texts/browse";
import { compression } from "./texts/compression";
import { disks } from "./texts/disks";
import { errors } from "./texts/errors";
import { events } from "./texts/events";
import { frame } from "./texts/frame";
import { imports } from "./texts/imports";
import { jobs } from "./texts/jobs";
import { manual } from "./texts/manual";
import { minio } from "./texts/minio";
import { operator } from "./texts/operator";
import { owner } from "./texts/owner";
import { protection } from "./texts/protection";
import { replication } from "./texts/replication";
import { restore } from "./texts/restore";
import { signIn } from "./texts/sign_in";
import { sites } from "./texts/sites";
import { store } from "./texts/store";
import { trace } from "./texts/trace";
import { transfer } from "./texts/transfer";
import { ui } from "./texts/ui";
import { webhooks } from "./texts/webhooks";
import { website } from "./texts/website";

export { language } from "./texts/grammar";

export const t = {
  ui,
  errors,
  manual,
  frame,
  signIn,
  browse,
  transfer,
  owner,
  protection,
  website,
  compression,
  operator,
  disks,
  backups,
  jobs,
  access,
  restore,
  trace,
  audit,
  alerts,
  webhooks,
  events,
  store,
  imports,
  minio,
  sites,
  replication,
};
