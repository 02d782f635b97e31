// Whom a statement is about, in words. The rules are those of src/access/evaluate.cc.
import type { PolicyStatement } from "api-types";

import { t } from "../texts";
import { formatList, visible } from "../ui";
import { ACCOUNT, IAM_ARN } from "./policy_text";

const isIdOfRole = (principal: string) => /^AROA[A-Z\d]+$/.test(principal);

function nameWords(principal: string): string {
  if (isIdOfRole(principal)) return t.owner.theRole(t.owner.withId(principal));
  if (/^AIDA[A-Z\d]+$/.test(principal)) return t.owner.theUser(t.owner.withId(principal));
  const [, kind, name = ""] = /^arn:aws:(?:iam|sts)::0{12}:([\w-]+)\/(.+)$/s.exec(principal) ?? [];
  const bare = visible(name.slice(name.lastIndexOf("/") + 1));
  if (kind === "user") return t.owner.theUser(bare);
  if (kind === "role") return t.owner.theRole(bare);
  if (kind === "assumed-role") return t.owner.theSession(visible(name));
  return kind === "oidc-provider" ? t.owner.usersOf(visible(name)) : visible(principal);
}

function isRoleOf(principal: string, session: string): boolean {
  const role = /:assumed-role(\/[^/]+)/.exec(session)?.[1];
  return role !== undefined && principal.startsWith(`${IAM_ARN}role/`) && principal.endsWith(role);
}

/** NotPrincipal must name all that a caller is: the account, the role of a session, and itself. */
function isSpared(name: string, principals: readonly string[]): boolean {
  if (!principals.includes(ACCOUNT) || /^AROA|:(role|oidc-provider)\//.test(name)) return false;
  return !name.includes(":assumed-role/") || principals.some((one) => isRoleOf(one, name));
}

/** Whether a Deny is about the caller with this ARN. The paths of users are not compared. */
export function deniesTo({ principals, not_principal }: PolicyStatement, arn: string): boolean {
  if (principals.includes("*")) return !not_principal;
  const isNamed =
    arn === `${IAM_ARN}root`
      ? principals.includes(ACCOUNT)
      : principals.map(nameWords).includes(nameWords(arn));
  if (not_principal) return !isNamed || !isSpared(arn, principals);
  return isNamed || principals.some((one) => one === ACCOUNT || isRoleOf(one, arn));
}

interface Who {
  who: string;
  /** Where the statement does less than it seems to. */
  note?: string | false;
}

function allBut(principals: readonly string[]): Who {
  if (principals.includes("*")) return { who: t.owner.nobody };
  if (!principals.includes(ACCOUNT)) return { who: t.owner.everybody, note: t.owner.sparesNobody };
  const names = principals.filter((one) => one !== ACCOUNT);
  const spared = names.filter((one) => isSpared(one, principals));
  const words = spared.map((one) =>
    one.includes(":federated-user/") ? t.owner.withItsMaker(visible(one)) : nameWords(one),
  );
  // The page cannot tell which role has an id.
  const ids = formatList(names.filter(isIdOfRole), "disjunction");
  const perhaps = names
    .filter((one) => ids !== "" && one.includes(":assumed-role/") && !spared.includes(one))
    .map((one) => t.owner.withItsRole(nameWords(one), ids));
  return {
    who: t.owner.everybodyBut(formatList([t.owner.root, ...words, ...perhaps])),
    note: spared.length < names.length && t.owner.sparesNoRole,
  };
}

export function whoWords({ principals, not_principal, effect, resources }: PolicyStatement): Who {
  const isOfRole = resources.length === 0;
  if (principals.length === 0) return { who: t.owner.holder };
  if (not_principal) return allBut(principals);
  if (principals.includes("*"))
    return { who: isOfRole ? t.owner.everybodyKnown : t.owner.everybody };
  const allows = effect === "Allow";
  const account = !allows ? t.owner.everybodyWithKey : isOfRole ? t.owner.whoeverMay : t.owner.root;
  const names = new Set(principals.map((one) => (one === ACCOUNT ? account : nameWords(one))));
  return {
    who: formatList([...names]),
    note: allows && !isOfRole && principals.includes(ACCOUNT) && t.owner.accountGivesNothing,
  };
}
