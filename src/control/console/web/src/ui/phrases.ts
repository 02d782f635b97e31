// Shows a sentence that the server has worded (src/admin/wording/sentence.h), without its details.
import type { Phrase } from "api-types";

import { t } from "../texts";
import { formatTime } from "./format";
import { visible } from "./name";

function shown({ kind, text }: Phrase, at: number): string {
  switch (kind) {
    case "words":
      return withQuotedCommands(at === 0 ? text.charAt(0).toUpperCase() + text.slice(1) : text);
    case "quoted":
    case "object":
      // No text can end its quotes, and go on as a part of the sentence.
      return t.audit.quoted(visible(text).replace(/[“”]/g, "\\$&"));
    case "time":
      return formatTime(text, "second");
    case "keys":
      return t.audit.files(Number(text));
    default:
      return visible(text);
  }
}

/** `object`: what to call the file, on a screen that shows only this one. */
export function formatSentence(phrases: readonly Phrase[], object?: string): string {
  return phrases
    .filter((phrase) => !phrase.is_detail)
    .map((phrase, at) => (object && phrase.kind === "object" ? object : shown(phrase, at)))
    .join("");
}

const UTC_TIME = /\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g;

export function withLocalTimes(text: string): string {
  return text.replace(UTC_TIME, (time) => formatTime(time, "second"));
}

export function withQuotedCommands(text: string): string {
  return text.replace(/`(hamster [^`]+)`/g, (_, command: string) => t.transfer.quoted(command));
}

/** For a plain text that was worded for a terminal, with times in UTC and commands in backticks. */
export function formatServerText(text: string): string {
  return withQuotedCommands(withLocalTimes(text));
}
