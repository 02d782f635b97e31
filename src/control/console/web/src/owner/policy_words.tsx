// The statements of a policy as sentences. What has no words here is shown as it is written.
import { type CallAnswer, call } from "../api";
import { t } from "../texts";
import { Code, Disclosure, Icon, Loaded, Notice, formatList, useLoad, visible } from "../ui";
import { conditionWords, withNeeds } from "./policy_conditions";
import { whoWords } from "./policy_principals";
import { type PolicyKind, S3_ARN, formatPolicy, namesAction, prefixOf } from "./policy_text";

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

/** Such actions have the resource of all buckets. */
function mayRunCluster({ effect, principals, actions, not_action }: Reviewed): boolean {
  const names = (pattern: RegExp) => actions.some((one) => pattern.test(one));
  if (principals.length > 0) return false;
  return effect === "Allow"
    ? !not_action && names(/^admin:/i)
    : not_action || names(/^(\*|admin:)/i);
}

function resourceWords(resource: string, statement: Reviewed): string {
  if (resource === "*") return t.owner.everything;
  if (!resource.startsWith(S3_ARN)) return visible(resource);
  const path = resource.slice(S3_ARN.length);
  if (path === "*") return mayRunCluster(statement) ? t.owner.wholeCluster : t.owner.allBuckets;
  const [bucket = ""] = path.split("/");
  if (/[*?$]/.test(bucket)) return t.owner.matching(visible(path));
  if (bucket === path) return t.owner.theBucket(visible(bucket));
  const prefix = prefixOf(bucket, resource);
  if (prefix === undefined || (statement.no_variables && path.includes("$")))
    return t.owner.matching(visible(path));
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

function listed(items: string[], words: (item: string) => string): string {
  return formatList([...new Set(items.map(words))]);
}

/** A Deny reaches the actions that run the cluster; an Allow only by naming them. */
function whatWords({ effect, actions, not_action }: Reviewed): string {
  const allows = effect === "Allow";
  const anything = allows ? t.owner.anythingGiven : t.owner.anything;
  if (not_action) return t.owner.anythingBut(anything, listed(actions, visible));
  const words = new Set(actions.map((one) => (one === "*" ? anything : actionWords(one))));
  return formatList([...words], allows ? "conjunction" : "disjunction");
}

/** The actions that a statement seems to decide, and does not. */
function exceptionsOf(statement: Reviewed): (string | false)[] {
  const { effect, principals, actions, not_action, resources, not_resource } = statement;
  const covers = (action: string) => actions.some((one) => namesAction(one, action)) !== not_action;
  const isOnBucket =
    principals.length > 0 && (not_resource || resources.some((one) => !one.includes("/")));
  if (effect !== "Allow") {
    const coversPolicy = ["Get", "Put", "Delete"].some((verb) => covers(`s3:${verb}BucketPolicy`));
    return [isOnBucket && coversPolicy && t.owner.keepsPolicy];
  }
  const joining = actions.filter(
    (one) => /^admin:/i.test(one) && namesAction(one, "admin:CreateJoinToken"),
  );
  return [
    isOnBucket && covers("s3:PutReplicationConfiguration") && t.owner.notReplication,
    !not_action &&
      joining.length > 0 &&
      joining.every((one) => /[*?]/.test(one)) &&
      t.owner.notJoining,
  ];
}

function Sentence({ statement }: { statement: Reviewed }) {
  const { resources, conditions } = statement;
  const allows = statement.effect === "Allow";
  const { who, note } = whoWords(statement);
  const what = whatWords(statement);
  const where = listed(resources, (one) => resourceWords(one, statement));
  const patterns = [...resources, ...conditions.flatMap(({ values }) => values)];
  const details = [
    where &&
      (statement.not_resource
        ? withNeeds(t.owner.onAllBut(where), resources, statement)
        : t.owner.on(where)),
    ...conditions.map((one, at) =>
      (at === 0 ? t.owner.onlyIf : t.owner.andIf)(conditionWords(one, statement)),
    ),
    statement.no_variables && patterns.some((one) => one.includes("${")) && t.owner.noVariables,
    note,
    ...exceptionsOf(statement),
  ];
  return (
    <li class="owner-item">
      <Icon name={allows ? "ok" : "error"} class={`toned tone-${allows ? "ok" : "danger"}`} />
      <div class="grow">
        <div>{(allows ? t.owner.may : t.owner.mayNever)(who, what)}</div>
        <div class="muted small">{details.map((line) => line && <div>{line}</div>)}</div>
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
