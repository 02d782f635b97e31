// What users, groups, roles and policies have in common.
import { RequestError } from "../api";
import { links } from "../router";
import { t } from "../texts";
import { visible } from "../ui";

export const ACCOUNT_ARN = "arn:aws:iam::000000000000";
export const BUILT_IN_ARN = "arn:aws:iam::aws:policy/";
export const WHOLE_PAGES = { MaxItems: "1000" };

/** What has policies. The kind is spelled as in the actions of IAM. */
export interface Holder {
  kind: "User" | "Group" | "Role";
  name: string;
}

export function linkTo({ kind, name }: Holder): string {
  return links.access(`${kind.toLowerCase()}s`, name);
}

export function notFound(name: string): RequestError {
  return new RequestError(404, "NoSuchEntity", t.access.notThere(visible(name)));
}

/**
 * Does `work`; if something is in its way, calls `free` and does it again. So nothing is taken
 * apart for somebody who may not do the work.
 */
export async function afterConflict(
  work: () => Promise<unknown>,
  free: () => Promise<void>,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof RequestError && error.status === 409)) throw error;
    await free();
    await work();
  }
}
