// Policies as text. Nothing here parses a policy and writes it anew: statements that are not the
// subject of a change keep every character.

export type PolicyKind = "bucket" | "identity" | "trust" | "key";
export type Statement = Partial<Record<string, unknown>>;

export const S3_ARN = "arn:aws:s3:::";
export const ACCOUNT = "000000000000";
export const IAM_ARN = `arn:aws:iam::${ACCOUNT}:`;

const VERSION = "2012-10-17";
const TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
const LONGEST_INLINE_LIST = 60;

function objectIn(text: string): Statement | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value && !Array.isArray(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Changes only white space. What is no JSON object comes back as it is. */
export function formatPolicy(text: string): string {
  if (!objectIn(text)) return text;
  const tokens = text.match(TOKEN) ?? [];
  let at = 0;
  const value = (indent: string): string => {
    const first = tokens[at++] ?? "";
    if (first !== "{" && first !== "[") return first;
    const last = first === "{" ? "}" : "]";
    const items = [];
    while (tokens[at] !== last) {
      if (tokens[at] === ",") at++;
      const name = first === "{" ? `${tokens[(at += 2) - 2] ?? ""}: ` : "";
      items.push(name + value(`${indent}  `));
    }
    at++;
    const inline = items.join(", ");
    const isShort = inline.length <= LONGEST_INLINE_LIST && !inline.includes("\n");
    if (items.length === 0 || (first === "[" && isShort)) return first + inline + last;
    return `${first}\n${items.map((item) => `${indent}  ${item}`).join(",\n")}\n${indent}${last}`;
  };
  return value("");
}

interface Parts {
  before: string;
  statements: string[];
  after: string;
}

function partsOf(policy: string): Parts | undefined {
  if (policy.trim() === "") {
    return {
      before: `{\n  "Version": "${VERSION}",\n  "Statement": `,
      statements: [],
      after: "\n}",
    };
  }
  if (!objectIn(policy)) return undefined;
  const statements = [];
  const starts = []; // of the brackets that are open
  let name = "";
  for (const { 0: token, index } of policy.matchAll(TOKEN)) {
    if (starts.length === 1 && token.startsWith('"')) name = JSON.parse(token) as string;
    if (token === "{" || token === "[") starts.push(index);
    if (token !== "}" && token !== "]") continue;
    const start = starts.pop() ?? 0;
    if (name !== "Statement" || starts.length === 0) continue;
    const isInList = starts.length === 2 && policy[starts[1] ?? 0] === "[";
    if (token === "}" && (isInList || starts.length === 1)) {
      statements.push(policy.slice(start, index + 1));
    }
    if (starts.length === 1) {
      return { before: policy.slice(0, start), statements, after: policy.slice(index + 1) };
    }
  }
  return undefined;
}

function joined({ before, statements, after }: Parts): string {
  return statements.length === 0
    ? ""
    : `${before}[\n    ${statements.join(",\n    ")}\n  ]${after}`;
}

export function statementsOf(policy: string): Statement[] {
  return partsOf(policy)?.statements.map((text) => objectIn(text) ?? {}) ?? [];
}

/** Undefined if the text is neither empty nor a policy. */
export function withStatements(policy: string, added: readonly object[]): string | undefined {
  const parts = partsOf(policy);
  const texts = added.map((one) => formatPolicy(JSON.stringify(one)).replaceAll("\n", "\n    "));
  return parts && joined({ ...parts, statements: [...parts.statements, ...texts] });
}

/** Empty if no statement is left. */
export function withoutStatements(policy: string, goes: (one: Statement) => boolean): string {
  const parts = partsOf(policy);
  if (!parts) return policy;
  const statements = parts.statements.filter((text) => !goes(objectIn(text) ?? {}));
  return joined({ ...parts, statements });
}

/** Only then does `${*}` mean a star. */
export function hasVariables(policy: string): boolean {
  return policy.trim() === "" || objectIn(policy)?.Version === VERSION;
}

/** An element that may be one text or a list of them. */
export function listOf(element: unknown): string[] {
  return [element].flat().filter((one) => typeof one === "string");
}

/** Whether a pattern in Action has this action. */
export function namesAction(pattern: string, action: string): boolean {
  // Piece by piece: one expression with many stars could take for ever.
  const pieces = `<${pattern}>`.split("*");
  let rest = `<${action}>`;
  return pieces.every((piece) => {
    const at = rest.search(
      new RegExp(piece.replace(/[^\w?]/g, "\\$&").replaceAll("?", "[^<>]"), "i"),
    );
    rest = rest.slice(at + piece.length);
    return at >= 0;
  });
}

/** The resource for all keys that begin with `prefix`, letter for letter. */
export function filesBelow(bucket: string, prefix: string): string {
  return `${S3_ARN}${bucket}/${prefix.replace(/[*?$]/g, "$${$&}")}*`;
}

/** The reverse of `filesBelow`; undefined for any other pattern. */
export function prefixOf(bucket: string, resource: string): string | undefined {
  const prefix = resource.slice(`${S3_ARN}${bucket}/`.length, -1).replace(/\$\{([*?$])\}/g, "$1");
  return filesBelow(bucket, prefix) === resource ? prefix : undefined;
}

/** What was typed for a folder, with its last slash: "logs" must not open "logs-of-others/". */
export function asFolder(typed: string): string {
  return typed === "" || typed.endsWith("/") ? typed : `${typed}/`;
}
