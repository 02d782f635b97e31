// What the user may do here, as the session says. This only chooses what to show and which API to
// use: the server decides.
import type { AdminAction } from "api-types";

import { isDenied, may, session } from "../api";

export function iamRights() {
  const { reads, reads_roles: readsRoles, changes } = session().iam;
  return { reads, readsRoles, changes };
}

/** Through the admin API or through IAM. */
export function mayChange(action: AdminAction): boolean {
  return may(action) || iamRights().changes;
}

export function mayRead(action: AdminAction): boolean {
  return may(action) || iamRights().reads;
}

export function isAccessInMenu(): boolean {
  const lists = may(
    "admin:ListUsers",
    "admin:ListGroups",
    "admin:ListPolicies",
    "admin:ListProviders",
  );
  return lists || may("admin:SetSetting") || iamRights().reads || iamRights().readsRoles;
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
