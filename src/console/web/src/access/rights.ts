// What the user may do here. The session names the admin actions; what IAM allows is found by
// asking. This only chooses what to show and which API to use: the server decides.
import type { AdminAction } from "api-types";

import { admin, iam, iamList, isDenied, may, session } from "../api";
import { Remembered } from "../storage";
import { BUILT_IN_ARN } from "./entities";

export interface IamRights {
  /** Users, groups and policies. */
  reads: boolean;
  readsRoles: boolean;
  /** True unless it is known to be refused. */
  changes: boolean;
}

const CHANGERS = ["consoleAdmin", "AdministratorAccess", "IAMFullAccess"];
/** The ARN of the user for whom IAM has last answered. */
const iamUser = new Remembered<string>("iam-user");

let found: IamRights = { reads: false, readsRoles: false, changes: false };

/** As `findRights()` has found them. The screens of this folder are shown after it. */
export function iamRights(): IamRights {
  return found;
}

/** Through the admin API or through IAM. */
export function mayChange(action: AdminAction): boolean {
  return may(action) || found.changes;
}

export function mayRead(action: AdminAction): boolean {
  return may(action) || found.reads;
}

export function isAccessInMenu(): boolean {
  const lists = may(
    "admin:ListUsers",
    "admin:ListGroups",
    "admin:ListPolicies",
    "admin:ListProviders",
  );
  return lists || may("admin:SetSetting") || iamUser.get() === session().arn;
}

/** Undefined if the session is not one of a role. */
export function myRole(): string | undefined {
  return session().kind === "role" ? session().name.split("/")[0] : undefined;
}

export function myUser(): string | undefined {
  return session().kind === "user" ? session().name : undefined;
}

export async function unlessDenied<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isDenied(error)) return undefined;
    throw error;
  }
}

/** An auditor is not shown buttons that would all be refused. */
async function onlyReads(signal: AbortSignal): Promise<boolean> {
  const [user, RoleName] = [myUser(), myRole()];
  if (user !== undefined && may("admin:TestPolicies")) {
    const verdicts = await Promise.all(
      [
        { action: "iam:CreateUser", resource: session().arn },
        { action: "iam:CreateRole", resource: session().arn.replace(":user/", ":role/") },
      ].map((question) => admin("POST /v1/policies/test", { user, ...question }, signal)),
    );
    return verdicts.every((verdict) => !verdict.allowed);
  }
  if (RoleName === undefined) return false;
  const [attached, inline] = await Promise.all([
    iamList("ListAttachedRolePolicies", "AttachedPolicies", { RoleName }, signal),
    iamList("ListRolePolicies", "PolicyNames", { RoleName }, signal),
  ]);
  const changesNothing = attached.every(
    (one) =>
      one.text("PolicyArn").startsWith(BUILT_IN_ARN) && !CHANGERS.includes(one.text("PolicyName")),
  );
  return changesNothing && inline.length === 0;
}

export async function findRights(signal: AbortSignal): Promise<IamRights> {
  if (session().kind === "root") return (found = { reads: true, readsRoles: true, changes: true });
  const answers = async (action: string) =>
    (await unlessDenied(iam(action, { MaxItems: "1" }, signal))) !== undefined;
  const [reads, readsRoles] = await Promise.all([answers("ListUsers"), answers("ListRoles")]);
  const hasIam = reads || readsRoles;
  iamUser.set(hasIam ? session().arn : undefined);
  const changes = hasIam && !(await unlessDenied(onlyReads(signal)));
  return (found = { reads, readsRoles, changes });
}
