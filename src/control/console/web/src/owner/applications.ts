// An application gets either a user of its own or a limited key of the one who gives it access.
// Such users have the path /applications/BUCKET/, by which they are found again.
import {
  type Xml,
  admin,
  call,
  iam,
  iamList,
  isDenied,
  may,
  messageOf,
  session,
  unless,
} from "../api";
import type { KeyPair } from "../access/tools";
import { t } from "../texts";
import { S3_ARN, formatPolicy, listOf, prefixOf, statementsOf } from "./policy_text";

export const POLICY_NAME = "bucket-access";

export type Access = "read-write" | "read" | "write";

export interface Wanted {
  bucket: string;
  prefix: string;
  access: Access;
}

const pathOf = (bucket: string) => `/applications/${bucket}/`;

/** Undefined for who may not use IAM. */
export async function applicationUsers(
  bucket: string,
  signal?: AbortSignal,
): Promise<Xml[] | undefined> {
  if (!session().iam.reads) return undefined;
  try {
    return await iamList("ListUsers", "Users", { PathPrefix: pathOf(bucket) }, signal);
  } catch (error) {
    if (isDenied(error)) return undefined;
    throw error;
  }
}

/** The keys go first, so that a failure leaves no more than a user who cannot sign in. */
async function removeUser(UserName: string): Promise<void> {
  // If a step is denied that was needed, the last one fails and says why.
  const keys = iamList("ListAccessKeys", "AccessKeyMetadata", { UserName });
  for (const key of (await unless(keys, "AccessDenied")) ?? []) {
    await iam("DeleteAccessKey", { UserName, AccessKeyId: key.text("AccessKeyId") });
  }
  await unless(
    iam("DeleteUserPolicy", { UserName, PolicyName: POLICY_NAME }),
    "NoSuchEntity",
    "AccessDenied",
  );
  await iam("DeleteUser", { UserName });
}

/** A user of IAM can make no buckets. If a step fails, the user is removed again. */
export async function createUser(UserName: string, wanted: Wanted): Promise<KeyPair> {
  const { policy } = await call("app-policy", wanted);
  await iam("CreateUser", { UserName, Path: pathOf(wanted.bucket) });
  try {
    await iam("PutUserPolicy", { UserName, PolicyName: POLICY_NAME, PolicyDocument: policy });
    const made = await iam("CreateAccessKey", { UserName });
    return {
      access_key_id: made.text("AccessKey", "AccessKeyId"),
      secret_access_key: made.text("AccessKey", "SecretAccessKey"),
    };
  } catch (cause) {
    await removeUser(UserName).catch(() => {
      throw new Error(t.owner.userStays(messageOf(cause), UserName));
    });
    throw cause;
  }
}

export interface Application {
  /** Of its user, or the id of its key. */
  name: string;
  /** Whose key it is; undefined if it has a user of its own. */
  keyOf?: string;
  policy: string;
  /** Undefined if the policy is not one that the console writes. */
  given?: Wanted;
  revoke?: () => Promise<unknown>;
}

function resourcesIn(policy: string): string[] {
  return statementsOf(policy).flatMap((one) =>
    one.Effect === "Allow" ? listOf(one.Resource) : [],
  );
}

async function givenBy(
  bucket: string,
  policy: string,
  signal?: AbortSignal,
): Promise<Wanted | undefined> {
  const prefix = prefixOf(bucket, resourcesIn(policy).at(-1) ?? "");
  if (prefix === undefined) return undefined;
  const writes = policy.includes('"s3:PutObject"');
  const access = !writes ? "read" : policy.includes('"s3:GetObject"') ? "read-write" : "write";
  const wanted: Wanted = { bucket, prefix, access };
  const usual = await unless(call("app-policy", wanted, signal), "ValidationError");
  return usual && formatPolicy(usual.policy) === formatPolicy(policy) ? wanted : undefined;
}

/** Undefined if the policy is not one that the console writes for a bucket or folder. */
export async function simpleFormOf(
  policy: string,
  signal: AbortSignal,
): Promise<Wanted | undefined> {
  const bucket = /^arn:aws:s3:::([a-z\d.-]+)\//.exec(resourcesIn(policy).at(-1) ?? "")?.[1];
  return bucket === undefined ? undefined : givenBy(bucket, policy, signal);
}

async function withUsers(bucket: string, signal?: AbortSignal): Promise<Application[]> {
  const users = (await applicationUsers(bucket, signal)) ?? [];
  const read = async (name: string) => {
    const request = iam("GetUserPolicy", { UserName: name, PolicyName: POLICY_NAME }, signal);
    const answer = await unless(request, "NoSuchEntity", "AccessDenied");
    const policy = decodeURIComponent(answer?.text("PolicyDocument") ?? "");
    return { name, policy, revoke: () => removeUser(name) };
  };
  return Promise.all(users.map((user) => read(user.text("UserName"))));
}

async function withKeys(signal?: AbortSignal): Promise<Application[]> {
  const me = session().name;
  const [mine, all] = await Promise.all([
    call("my-keys", {}, signal),
    may("admin:ListUsers") ? admin("GET /v1/users", {}, signal) : undefined,
  ]);
  const own = mine.keys
    .filter((key) => !key.has_ended)
    .map(({ access_key_id, policy, can_revoke }) => ({
      name: access_key_id,
      keyOf: me,
      policy,
      revoke: can_revoke ? () => call("revoke-my-key", { access_key_id }) : undefined,
    }));
  const others = (all?.users ?? []).flatMap((user) =>
    Object.entries(user.key_limits)
      .filter(
        ([id, { expires }]) =>
          !own.some(({ name }) => name === id) && !(Date.parse(expires ?? "") < Date.now()),
      )
      .map(([access_key_id, { policy = "" }]) => ({
        name: access_key_id,
        keyOf: user.name,
        policy,
        revoke: may("admin:RevokeKey")
          ? () => admin("POST /v1/keys/revoke", { access_key_id })
          : undefined,
      })),
  );
  return [...own, ...others];
}

/** Those that this user can know of. */
export async function listApplications(
  bucket: string,
  signal?: AbortSignal,
): Promise<Application[]> {
  const [users, keys] = await Promise.all([withUsers(bucket, signal), withKeys(signal)]);
  const namesBucket = ({ policy }: Application) =>
    resourcesIn(policy).some((one) => `${one}/`.startsWith(`${S3_ARN}${bucket}/`));
  return Promise.all(
    [...users, ...keys.filter(namesBucket)].map(async (one) => ({
      ...one,
      given: await givenBy(bucket, one.policy, signal),
    })),
  );
}
