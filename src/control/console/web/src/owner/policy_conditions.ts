// A condition in words. The rules are those of `holds()` in src/access/condition.cc.
import type { PolicyCondition, PolicyStatement } from "api-types";

import { t } from "../texts";
import { formatList, visible } from "../ui";

const ALWAYS_THERE = /^aws:(sourceip|securetransport|currenttime|epochtime)$/;
/** Most claims of a provider can be lists, too. */
const LIST = /tagkeys$|^s3:x-amz-grant-|^(?!(aws|s3|sts|iam|kms):|.*:(sub|email|email_verified)$)/;
/** Operators that parse the value, and the keys for which that never fails. */
const PARSED = [
  {
    operators: /^Numeric/,
    keys: /:(epochtime|signatureage|tlsversion|object-lock-.*-days)$/,
    other: t.owner.noNumber,
  },
  { operators: /^Date/, keys: /^aws:\w+time$|:object-lock-.*-date$/, other: t.owner.noTime },
  { operators: /IpAddress$/, keys: /^aws:sourceip$/, other: t.owner.noAddress },
];

/** For "anything but these": it allows nothing while a variable in them has no value. */
export function withNeeds(
  words: string,
  patterns: readonly string[],
  statement: PolicyStatement,
): string {
  const variables = new Set(patterns.flatMap((one) => one.match(/\$\{[^},]{2,}\}/g) ?? []));
  if (statement.effect !== "Allow" || statement.no_variables || variables.size === 0) return words;
  return t.owner.needsValue(words, formatList([...variables].map(visible)));
}

export function conditionWords(
  { operator, key, values }: PolicyCondition,
  statement: PolicyStatement,
): string {
  const name = visible(key);
  const [, quantifier, base = operator, ifExists] =
    /^(?:For(Any|All)Values?:)?(\w+?)(IfExists)?$/.exec(operator) ?? [];
  if (base === "Null")
    return t.owner.isMissing(
      name,
      values.map((one) => one.toLowerCase() === "true"),
    );

  const allows = statement.effect === "Allow";
  const isNegated = base.includes("Not");
  const relations: Partial<Record<string, string>> = t.owner.operatorWords;
  const ofList = quantifier ?? (LIST.test(key) && (allows ? "All" : "Any"));
  const subject = ofList ? (ofList === "All" ? t.owner.eachValue : t.owner.someValue)(name) : name;
  let words = t.owner.condition(subject, relations[base] ?? base, values.map(visible));
  if (isNegated) words = withNeeds(words, values, statement);
  const parsed = PARSED.find(({ operators, keys }) => operators.test(base) && !keys.test(key));
  if (parsed && !allows) words = parsed.other(words);
  const takesMissing = !!ifExists || (quantifier ? quantifier === "All" : isNegated);
  return takesMissing && !ALWAYS_THERE.test(key) ? t.owner.orMissing(words) : words;
}
