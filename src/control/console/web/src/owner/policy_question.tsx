// The question before a policy is saved that opens something to everybody, or that may shut out the
// one who saves it.
import { call, session } from "../api";
import { t } from "../texts";
import { Notice, confirm } from "../ui";
import { deniesTo } from "./policy_principals";
import { IAM_ARN, S3_ARN } from "./policy_text";
import { type Policy, type Reviewed, Sentences, reviewOf, warnedOf } from "./policy_words";

/** Conditions are not judged: they may be met tomorrow, or from another machine. */
function mayDeny(statement: Reviewed, owner: string | undefined): boolean {
  const owners = owner ? [IAM_ARN + (owner === "root" ? owner : `user/${owner}`)] : [];
  return (
    statement.effect === "Deny" &&
    [session().arn, ...owners].some((arn) => deniesTo(statement, arn))
  );
}

/** The resource of admin actions is `arn:aws:s3:::*`. */
function deniesAdministration(statement: Reviewed): boolean {
  const { effect, not_action, actions, not_resource, resources } = statement;
  return (
    effect === "Deny" &&
    (not_action || actions.some((one) => /^(\*|iam:|admin:)/i.test(one))) &&
    (not_resource || resources.some((one) => !one.startsWith(S3_ARN) || /:::[*?]+$/.test(one)))
  );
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
 * bucket's owner. `mayBeMine`: the session may have its rights from this policy of identities.
 */
export async function confirmPolicy(
  policy: Policy,
  { owner, mayBeMine }: { owner?: string; mayBeMine?: boolean } = {},
): Promise<boolean> {
  const { kind } = policy;
  const review = await reviewOf(policy);
  if (review.problem) throw new Error(review.problem.message);
  const opening = warnedOf(review, kind === "trust" ? "no-condition" : "public");
  const closing = review.statements.filter((one) =>
    kind === "bucket" ? mayDeny(one, owner) : mayBeMine && deniesAdministration(one),
  );
  const isLost = kind === "bucket" && (await losesPolicy(policy));
  if (opening.length === 0 && closing.length === 0 && !isLost) return true;

  const blocked = review.warnings.find(({ code }) => code === "blocked");
  const opens = kind === "trust" ? t.owner.opensRole : (blocked?.message ?? t.owner.opensBucket);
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
