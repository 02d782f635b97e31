// The language of the texts, and the plurals and capitals that they share.

export const language = "en";

const pluralRules = new Intl.PluralRules(language);

/** `count(3, "file", "files")` is "3 files". */
export function count(number: number, one: string, other: string): string {
  return `${number.toLocaleString(language)} ${pluralRules.select(number) === "one" ? one : other}`;
}

export const files = (number: number) => count(number, "file", "files");
export const events = (number: number) => count(number, "event", "events");
export const versions = (number: number) => count(number, "version", "versions");
export const records = (number: number) => count(number, "record", "records");

export function capitalized(sentence: string): string {
  return sentence.replace(/^[a-z](?=[a-z]*[ ,])/, (first) => first.toUpperCase());
}
