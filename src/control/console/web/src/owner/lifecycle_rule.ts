// One lifecycle rule: from XML, to XML, and in words. Elements without a field here are kept.
import { type Xml, xml } from "../api";
import { t } from "../texts";
import { type Pair, formatBytes, formatList, formatTime, visible } from "../ui";
import { filesWords } from "./policy_words";
import { unknownIn } from "./scope";
import { readPart } from "./stored";
import { pairOf, tagOf } from "./tags";

const DAY_MS = 86_400_000;
const PARTS = [
  "ID",
  "Status",
  "Prefix",
  "Filter",
  "Expiration",
  "NoncurrentVersionExpiration",
  "AbortIncompleteMultipartUpload",
];
const CONDITIONS = ["Prefix", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan"];

export interface Rule {
  id: string;
  isEnabled: boolean;
  prefix: string;
  /** It has its prefix outside of a Filter, and keeps that form while it can. */
  isOldForm: boolean;
  tags: Pair[];
  larger?: number;
  smaller?: number;
  /** At most one of these three. The date is YYYY-MM-DD. */
  days?: number;
  date?: string;
  removesMarkers?: boolean;
  oldDays?: number;
  kept?: number;
  uploadDays?: number;
  otherConditions: Xml[];
  otherParts: Xml[];
}

export async function readRules(bucket: string, signal?: AbortSignal): Promise<Xml[]> {
  return (await readPart(bucket, "lifecycle", signal))?.all("Rule") ?? [];
}

export function ruleOf(element: Xml): Rule {
  const filter = element.child("Filter", "And") ?? element.child("Filter");
  const markers = element.child("Expiration", "ExpiredObjectDeleteMarker");
  return {
    id: element.text("ID"),
    isEnabled: element.text("Status") !== "Disabled",
    prefix: (filter ?? element).text("Prefix"),
    isOldForm: element.child("Prefix") !== undefined,
    tags: filter?.all("Tag").map(pairOf) ?? [],
    larger: filter?.number("ObjectSizeGreaterThan"),
    smaller: filter?.number("ObjectSizeLessThan"),
    days: element.number("Expiration", "Days"),
    date: element.child("Expiration", "Date")?.value.slice(0, 10),
    removesMarkers: markers?.flag(),
    oldDays: element.number("NoncurrentVersionExpiration", "NoncurrentDays"),
    kept: element.number("NoncurrentVersionExpiration", "NewerNoncurrentVersions"),
    uploadDays: element.number("AbortIncompleteMultipartUpload", "DaysAfterInitiation"),
    otherConditions: unknownIn(filter, CONDITIONS),
    otherParts: unknownIn(element, PARTS),
  };
}

/** Those of the values that are there, as elements. */
function elements(values: Record<string, string | number | boolean | undefined>): Xml[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [xml(name, value)],
  );
}

function actionsOf(rule: Rule): Xml[] {
  const date = rule.date && `${rule.date}T00:00:00Z`;
  return [
    xml(
      "Expiration",
      elements({ Days: rule.days, Date: date, ExpiredObjectDeleteMarker: rule.removesMarkers }),
    ),
    xml(
      "NoncurrentVersionExpiration",
      elements({ NoncurrentDays: rule.oldDays, NewerNoncurrentVersions: rule.kept }),
    ),
    xml("AbortIncompleteMultipartUpload", elements({ DaysAfterInitiation: rule.uploadDays })),
  ].filter((action) => action.children.length > 0);
}

export function elementOf(rule: Rule): Xml {
  const conditions = [
    ...elements({ Prefix: rule.prefix || undefined }),
    ...rule.tags.map(tagOf),
    ...elements({ ObjectSizeGreaterThan: rule.larger, ObjectSizeLessThan: rule.smaller }),
    ...rule.otherConditions,
  ];
  return xml("Rule", [
    rule.id !== "" && xml("ID", rule.id),
    rule.isOldForm && !hasConditions(rule) && rule.kept === undefined
      ? xml("Prefix", rule.prefix)
      : xml("Filter", conditions.length > 1 ? [xml("And", conditions)] : conditions),
    xml("Status", rule.isEnabled ? "Enabled" : "Disabled"),
    ...actionsOf(rule),
    ...rule.otherParts,
  ]);
}

/** S3 has an older form without a Filter, which says the same but cannot stand beside the newer. */
export function withFilter(element: Xml): Xml {
  return element.child("Filter") ? element : elementOf({ ...ruleOf(element), isOldForm: false });
}

export function hasConditions({ tags, larger, smaller }: Rule): boolean {
  return tags.length > 0 || larger !== undefined || smaller !== undefined;
}

/** Whether the rule deletes a current file at once. Its tags are not looked at. */
export function isDue(
  rule: Rule,
  { size, modified_ms }: { size: number; modified_ms: number },
): boolean {
  const midnightAfter = (days: number) => (Math.floor(modified_ms / DAY_MS) + days + 1) * DAY_MS;
  const byDate = rule.date ? Math.max(Date.parse(rule.date), midnightAfter(0)) : Infinity;
  const end = rule.days === undefined ? byDate : midnightAfter(rule.days);
  return end <= Date.now() && size > (rule.larger ?? -1) && size < (rule.smaller ?? Infinity);
}

export function sentencesOf(rule: Rule): string[] {
  const { days, date, oldDays, kept, uploadDays, larger, smaller } = rule;
  const files = filesWords(rule.prefix);
  const conditions = [
    ...rule.tags.map(({ key, value }) => t.owner.withTag(visible(key), visible(value))),
    larger !== undefined && t.owner.largerThan(formatBytes(larger)),
    smaller !== undefined && t.owner.smallerThan(formatBytes(smaller)),
  ].filter((words) => words !== false);
  const other = [...rule.otherConditions, ...rule.otherParts].map(({ name }) => name);
  return [
    days !== undefined && t.owner.ruleDays(files, days),
    // A date without a zone is local, so it reads the same everywhere.
    !!date && t.owner.ruleDate(files, formatTime(`${date}T00:00`, "day")),
    oldDays !== undefined && t.owner.ruleOld(files, oldDays),
    kept !== undefined &&
      (oldDays === undefined ? t.owner.ruleOnlyKept(files, kept) : t.owner.ruleKept(kept)),
    !!rule.removesMarkers && t.owner.ruleMarkers(files),
    uploadDays !== undefined && t.owner.ruleUploads(files, uploadDays),
    conditions.length > 0 && t.owner.ruleConditions(formatList(conditions)),
    other.length > 0 && t.owner.ruleOther(formatList(other)),
  ].filter((sentence) => sentence !== false);
}
