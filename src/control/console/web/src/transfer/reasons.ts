// Why the work on one file has failed, in words for the list of failures.
import { isDenied, messageOf } from "../api";
import { t } from "../texts";
import { sentenceOf } from "../ui";

export function reasonOf(error: unknown): string {
  if (!isDenied(error)) return sentenceOf(error);
  const message = messageOf(error);
  if (message.includes("protected by object lock")) return t.transfer.locked;
  const saysNoMore = /^access denied\.?$/i.test(message) || message === t.errors.byStatus[403];
  return saysNoMore ? t.errors.denied : sentenceOf(error);
}
