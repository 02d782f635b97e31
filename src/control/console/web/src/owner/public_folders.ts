// A public folder is one statement in the policy of its bucket: everybody may read the files below
// a prefix. Making one public or private changes no other statement.
import { admin, call, isDenied, may, messageOf, session } from "../api";
import { t } from "../texts";
import {
  type Statement,
  asFolder,
  filesBelow,
  hasVariables,
  listOf,
  prefixOf,
  statementsOf,
  withStatements,
  withoutStatements,
} from "./policy_text";
import { type Reviewed, reviewOf, warnedOf } from "./policy_words";
import { type Block, readBlock, readPolicy, writeBlock, writePart } from "./stored";

function statementFor(bucket: string, folder: string) {
  return {
    Effect: "Allow",
    Principal: "*",
    Action: "s3:GetObject",
    Resource: filesBelow(bucket, folder),
  };
}

/** Undefined if the statement does anything but make one folder public. */
function folderOf(bucket: string, policy: string, statement: Statement): string | undefined {
  const { Effect, Principal, Action, Resource, Condition } = statement;
  const [resource = "", second] = listOf(Resource);
  const isPlain =
    Effect === "Allow" &&
    /^("\*"|\{"AWS":("\*"|\["\*"\])\})$/.test(JSON.stringify(Principal)) &&
    listOf(Action).join() === "s3:GetObject" &&
    Condition === undefined &&
    second === undefined &&
    (hasVariables(policy) || !resource.includes("$"));
  const prefix = isPlain ? prefixOf(bucket, resource) : undefined;
  return prefix !== undefined && asFolder(prefix) === prefix ? prefix : undefined;
}

export interface Publicity {
  policy: string;
  folders: string[];
  /** Public statements that are not just a folder. */
  others: Reviewed[];
  /** Undefined for who may not read it. */
  block: Block | undefined;
  /** The bucket's own block keeps a policy from being public. */
  blocksPolicy: boolean;
  /** Whether the user can lift that block, or set it again. */
  mayChangeBlock: boolean;
  /** Why this user can make nothing public. */
  obstacle: "cluster" | "bucket" | undefined;
}

export async function readPublicity(bucket: string, signal?: AbortSignal): Promise<Publicity> {
  const rights = (await call("bucket", { bucket }, signal)).may.public_access;
  const anyPublic = withStatements("", [statementFor(bucket, "")]) ?? "";
  const [policy, block, cluster, trial] = await Promise.all([
    readPolicy(bucket, signal),
    rights.read ? readBlock(bucket, signal) : undefined,
    may("admin:GetSettings") ? admin("GET /v1/settings", {}, signal) : undefined,
    reviewOf({ kind: "bucket", bucket, document: anyPublic }, signal),
  ]);
  const folders = statementsOf(policy).flatMap((one) => folderOf(bucket, policy, one) ?? []);
  const document = withoutStatements(policy, (one) => folderOf(bucket, policy, one) !== undefined);
  const review = document && (await reviewOf({ kind: "bucket", bucket, document }, signal));

  const blocksPolicy = !!block && (block.BlockPublicPolicy || block.RestrictPublicBuckets);
  const mayChangeBlock = rights.read && rights.write;
  const isBlocked = trial.warnings.some(({ code }) => code === "blocked");
  const byCluster =
    cluster?.["block-public-access"] === "on" || (isBlocked && !!block && !blocksPolicy);
  return {
    policy,
    folders: [...new Set(folders)],
    others: review ? warnedOf(review, "public") : [],
    block,
    blocksPolicy,
    mayChangeBlock,
    obstacle: byCluster ? "cluster" : isBlocked && !mayChangeBlock ? "bucket" : undefined,
  };
}

/** Whether a block keeps the public statements of the policy from counting. */
export function isHeldBack({ block, obstacle }: Publicity): boolean {
  return obstacle === "cluster" || (block?.RestrictPublicBuckets ?? obstacle === "bucket");
}

function withPolicyBlock(block: Block, isOn: boolean): Block {
  return { ...block, BlockPublicPolicy: isOn, RestrictPublicBuckets: isOn };
}

/** If the policy is refused, the block is as it was before. */
export async function makePublic(bucket: string, folder: string, now: Publicity): Promise<void> {
  if (/[*?$]/.test(folder) && !hasVariables(now.policy)) throw new Error(t.owner.oldPolicy);
  const added = now.folders.includes(folder) ? [] : [statementFor(bucket, folder)];
  const policy = withStatements(now.policy, added);
  if (!policy) throw new Error(t.errors.notUnderstood);
  const lifted = now.blocksPolicy ? now.block : undefined;
  if (lifted) await writeBlock(bucket, withPolicyBlock(lifted, false));
  try {
    await writePart(bucket, "policy", policy);
  } catch (cause) {
    if (!lifted) throw cause;
    await writeBlock(bucket, lifted).catch(() => {
      throw new Error(t.owner.blockStaysLifted(messageOf(cause)));
    });
    const isByCluster = isDenied(cause) && messageOf(cause).includes("BlockPublicPolicy");
    throw isByCluster ? new Error(t.owner.clusterBlocks) : cause;
  }
}

/** Whether the block comes back when this folder becomes private. */
export function isLastPublic(folder: string, now: Publicity): boolean {
  return (
    now.mayChangeBlock && now.others.length === 0 && now.folders.every((one) => one === folder)
  );
}

export async function makePrivate(bucket: string, folder: string): Promise<void> {
  const now = await readPublicity(bucket);
  if (!now.folders.includes(folder)) return;
  const goes = (one: Statement) => folderOf(bucket, now.policy, one) === folder;
  await writePart(bucket, "policy", withoutStatements(now.policy, goes));
  if (now.block && isLastPublic(folder, now))
    await writeBlock(bucket, withPolicyBlock(now.block, true));
}

export function publicUrl(bucket: string, folder: string): string {
  const path = folder.split("/").map(encodeURIComponent).join("/");
  return `${session().s3_url.replace(/\/$/, "")}/${bucket}/${path}`;
}
