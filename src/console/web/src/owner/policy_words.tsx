// The statements of a policy as sentences. What has no words here is shown as it is written.
import { type CallAnswer, call } from "../api";
import { t } from "../texts";
import { Code, Disclosure, Icon, Loaded, Notice, formatList, useLoad, visible } from "../ui";
import { IAM_ARN, type PolicyKind, S3_ARN, formatPolicy, prefixOf } from "./policy_text";

export type Review = CallAnswer<"check-policy">;
export type Reviewed = Review["statements"][number];

export interface Policy {
  kind: PolicyKind;
  document: string;
  bucket?: string;
}

function wordsFor(words: Partial<Record<string, string>>, name: string): string | undefined {
  return Object.hasOwn(words, name) ? words[name] : undefined;
}

function principalWords(principal: string): string {
  if (principal === "*") return t.owner.everybody;
  if (principal === `${IAM_ARN}root` || /^0{12}$/.test(principal)) return t.owner.theAccount;
  const [, kind, name = ""] = /^arn:aws:iam::0{12}:([\w-]+)\/(.+)$/s.exec(principal) ?? [];
  const bare = visible(name.slice(name.lastIndexOf("/") + 1));
  if (kind === "user") return t.owner.theUser(bare);
  if (kind === "role") return t.owner.theRole(bare);
  return kind === "oidc-provider" ? t.owner.usersOf(visible(name)) : visible(principal);
}

function resourceWords(resource: string): string {
  if (resource === "*") return t.owner.everything;
  if (!resource.startsWith(S3_ARN)) return visible(resource);
  const path = resource.slice(S3_ARN.length);
  if (path === "*") return t.owner.allBuckets;
  const [bucket = ""] = path.split("/");
  if (/[*?$]/.test(bucket)) return t.owner.matching(visible(path));
  if (bucket === path) return t.owner.theBucket(visible(bucket));
  const prefix = prefixOf(bucket, resource);
  if (prefix === undefined) return t.owner.matching(visible(path));
  return t.owner.filesIn(filesWords(prefix), visible(bucket));
}

/** "all files", "files under logs/" */
export function filesWords(prefix: string): string {
  if (prefix === "") return t.owner.allFiles;
  return (prefix.endsWith("/") ? t.owner.filesUnder : t.owner.filesBeginning)(visible(prefix));
}

function actionWords(action: string): string {
  return wordsFor(t.owner.actionWords, action.toLowerCase()) ?? t.owner.useAction(visible(action));
}

function conditionWords({ operator, key, values }: Reviewed["conditions"][number]): string {
  const relation = wordsFor(t.owner.operatorWords, operator) ?? operator;
  return t.owner.condition(visible(key), relation, values.map(visible));
}

function listed(items: string[], words: (item: string) => string): string {
  return formatList([...new Set(items.map(words))]);
}

function Sentence({ statement }: { statement: Reviewed }) {
  const { principals, actions, resources, conditions } = statement;
  const allows = statement.effect === "Allow";
  const named = listed(principals, principalWords);
  const who = statement.not_principal ? t.owner.everybodyBut(named) : named || t.owner.holder;
  const what = statement.not_action
    ? t.owner.anythingBut(listed(actions, visible))
    : listed(actions, actionWords);
  const where = listed(resources, resourceWords);
  return (
    <li class="owner-item">
      <Icon name={allows ? "ok" : "error"} class={`toned tone-${allows ? "ok" : "danger"}`} />
      <div class="grow">
        <div>{(allows ? t.owner.may : t.owner.mayNever)(who, what)}</div>
        <div class="muted small">
          {where && <div>{(statement.not_resource ? t.owner.onAllBut : t.owner.on)(where)}</div>}
          {conditions.length > 0 && (
            <div>{t.owner.onlyIf(formatList(conditions.map(conditionWords)))}</div>
          )}
        </div>
      </div>
    </li>
  );
}

export function Sentences({ statements }: { statements: readonly Reviewed[] }) {
  return (
    <ul class="owner-items" aria-label={t.owner.inWords}>
      {statements.map((statement) => (
        <Sentence statement={statement} />
      ))}
    </ul>
  );
}

/** The statements that the server has this warning about. */
export function warnedOf(review: Review, code: string): Reviewed[] {
  const lines = review.warnings.filter((one) => one.code === code).map((one) => one.line);
  return review.statements.filter((one) => one.effect === "Allow" && lines.includes(one.line));
}

/** The server names a statement by its line, so each must have lines of its own. */
export function reviewOf(policy: Policy, signal?: AbortSignal): Promise<Review> {
  return call("check-policy", { ...policy, document: formatPolicy(policy.document) }, signal);
}

/** A policy to read. */
export function PolicySummary({ kind, document, bucket }: Policy) {
  const review = useLoad(
    (signal) => reviewOf({ kind, document, bucket }, signal),
    [kind, document, bucket],
  );
  return (
    <div class="stack">
      <Loaded load={review}>
        {({ problem, statements }) => (
          <>
            {problem && <Notice tone="warning">{visible(problem.message)}</Notice>}
            {statements.length > 0 && <Sentences statements={statements} />}
          </>
        )}
      </Loaded>
      <Disclosure title={t.owner.showJson}>
        <Code label={t.owner.policyJson} text={formatPolicy(document)} />
      </Disclosure>
    </div>
  );
}
