// Trust policies, and the simple forms of them. A stored one is shown as a form only if that form
// gives exactly the same policy, so nothing in it is lost.
import { ACCOUNT_ARN } from "./entities";
import { arnOfProvider, bareName } from "./role_store";

export const AUDIENCES = ["groups", "email", "claim", "everybody"] as const;

export interface Trust {
  kind: "provider" | "users" | "text";
  /** Its URL or its ARN. */
  provider: string;
  who: (typeof AUDIENCES)[number];
  claim: string;
  /** One on each line. */
  values: string;
  /** Names or ARNs. */
  users: string[];
  text: string;
}

export const NO_TRUST: Trust = {
  kind: "provider",
  provider: "",
  who: "groups",
  claim: "",
  values: "",
  users: [],
  text: "",
};

const ONE_OF = "ForAnyValue:StringEquals";

export function linesOf(text: string): string[] {
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean);
}

function conditionOf({ provider, who, claim, values }: Trust): object | undefined {
  if (who === "everybody") return undefined;
  const name = bareName(provider);
  return {
    [ONE_OF]: { [`${name}:${who === "claim" ? claim : who}`]: linesOf(values) },
    // At some providers, people can enter any address.
    ...(who === "email" && { StringEquals: { [`${name}:email_verified`]: "true" } }),
  };
}

export function documentOf(trust: Trust): string {
  if (trust.kind === "text") return trust.text;
  const users = trust.users.map((user) =>
    user.startsWith("arn:") ? user : `${ACCOUNT_ARN}:user/${user}`,
  );
  const statement =
    trust.kind === "users"
      ? { Action: "sts:AssumeRole", Principal: { AWS: users } }
      : {
          Action: "sts:AssumeRoleWithWebIdentity",
          Principal: { Federated: arnOfProvider(trust.provider) },
          Condition: conditionOf(trust),
        };
  return JSON.stringify(
    { Version: "2012-10-17", Statement: [{ Effect: "Allow", ...statement }] },
    null,
    2,
  );
}

/** Without what does not count: the order of fields, and the brackets around one value. */
function plain(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 1 ? plain(value[0]) : value.map(plain);
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([name, inner]) => [name, plain(inner)]));
}

function read(text: string): unknown {
  try {
    return plain(JSON.parse(text));
  } catch {
    return undefined;
  }
}

function at(value: unknown, ...path: string[]): unknown {
  return path.reduce(
    (outer, name) => (outer as Partial<Record<string, unknown>> | null | undefined)?.[name],
    value,
  );
}

function textsIn(value: unknown): string[] {
  return [value].flat().filter((one) => typeof one === "string");
}

export function trustIn(text: string): Trust {
  const stored = read(text);
  const [provider = ""] = textsIn(at(stored, "Statement", "Principal", "Federated"));
  const users = textsIn(at(stored, "Statement", "Principal", "AWS"));
  const [[key, values] = ["", []]] = Object.entries(
    at(stored, "Statement", "Condition", ONE_OF) ?? {},
  );
  const claim = key.slice(bareName(provider).length + 1);
  const forms: Trust[] = AUDIENCES.map((who) => ({
    ...NO_TRUST,
    provider,
    who,
    claim: who === "claim" ? claim : "",
    values: textsIn(values).join("\n"),
  }));
  if (users.every((user) => user.startsWith(`${ACCOUNT_ARN}:user/`)))
    forms.push({ ...NO_TRUST, kind: "users", users });
  const form = forms.find(
    (one) => JSON.stringify(read(documentOf(one))) === JSON.stringify(stored),
  );
  return form ?? { ...NO_TRUST, kind: "text", text };
}
