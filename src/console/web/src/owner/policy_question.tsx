// The question before a policy is saved that opens something to everybody, or that may shut out the
// one who saves it.
import { call, session } from "../api";
import { t } from "../texts";
import { Notice, confirm } from "../ui";
import { IAM_ARN } from "./policy_text";
import { type Policy, type Reviewed, Sentences, reviewOf, warnedOf } from "./policy_words";

/** Conditions are not judged: they may be met tomorrow, or from another machine. */
function mayDeny(statement: Reviewed, arns: readonly string[]): boolean {
  if (statement.effect !== "Deny") return false;
  if (statement.not_principal) return true;
  const nameIn = (arn: string) => arn.slice(arn.lastIndexOf("/"));
  const names = arns.flatMap((arn) => arn.split("/").slice(1)).map((name) => `/${name}`);
  return statement.principals.some(
    (one) => ["*", `${IAM_ARN}root`, "000000000000"].includes(one) || names.includes(nameIn(one)),
  );
}

function deniesAdministration({ effect, not_action, actions }: Reviewed): boolean {
  return effect === "Deny" && (not_action || actions.some((one) => /^(\*|iam:|admin:)/i.test(one)));
}

/** For a user who may change the policy only because the stored policy says so. */
async function losesPolicy({ bucket, document }: Policy): Promise<boolean> {
  const { kind, name: user } = session();
  if (kind !== "user") return false;
  const question = { kind: "bucket", action: "s3:PutBucketPolicy", bucket, user, document };
  return (await call("explain-policy", question)).verdict === "denied";
}

/**
 * Whether to save it. Throws the problem of a policy that is not valid. `owner` is the name of the
 * bucket's owner.
 */
export async function confirmPolicy(policy: Policy, owner = ""): Promise<boolean> {
  const { kind } = policy;
  const review = await reviewOf(policy);
  if (review.problem) throw new Error(review.problem.message);
  const opening = warnedOf(review, kind === "trust" ? "no-condition" : "public");
  const closing = review.statements.filter((one) =>
    kind === "bucket"
      ? mayDeny(one, [session().arn, `/${owner}`])
      : kind === "identity" && session().kind !== "root" && deniesAdministration(one),
  );
  const isLost = kind === "bucket" && (await losesPolicy(policy));
  if (opening.length === 0 && closing.length === 0 && !isLost) return true;

  const opens = kind === "trust" ? t.owner.opensRole : t.owner.opensBucket;
  const body = (
    <div class="stack owner-question">
      {opening.length > 0 && (
        <>
          <p>{opens}</p>
          <Sentences statements={opening} />
        </>
      )}
      {closing.length > 0 && (
        <>
          <p>{kind === "bucket" ? t.owner.closesBucket : t.owner.closesAdministration}</p>
          <Sentences statements={closing} />
        </>
      )}
      {isLost && <Notice tone="warning">{t.owner.losesPolicy}</Notice>}
    </div>
  );
  const title = opening.length > 0 ? t.owner.askOpen : t.owner.askLockOut;
  return confirm({ title, body, action: t.owner.saveAnyway, danger: true });
}
