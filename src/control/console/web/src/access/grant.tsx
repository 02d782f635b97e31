// What a new user, group or role may do, chosen in plain words.
import { call, may } from "../api";
import { POLICY_NAME } from "../owner";
import { t } from "../texts";
import { Field, Select } from "../ui";
import { type BucketAccess, BucketFields, NO_BUCKET } from "./bucket_fields";
import { listGroups, setMember } from "./directory";
import type { Holder } from "./entities";
import { Picker, namesOf } from "./picker";
import { attachById, policyOptions } from "./held_policies";
import { builtIn, mayAttach, putInline, setAttached } from "./policy_store";
import { iamRights, mayChange } from "./rights";

type Choice = keyof typeof t.access.grants;

export interface Grant {
  choice: Choice;
  place: BucketAccess;
  /** Of groups, or ids of policies. */
  names: string[];
}

const EVERYTHING = {
  Version: "2012-10-17",
  Statement: [
    { Effect: "Allow", Action: ["*", "admin:*", "admin:CreateJoinToken"], Resource: "*" },
  ],
};

function choicesFor(kind: Holder["kind"]): Choice[] {
  const [isUser, attaches, writes] = [kind === "User", mayAttach(kind, true), iamRights().changes];
  const choices = [
    isUser && may("admin:CreateUser") && "ownbuckets",
    writes && "bucket",
    attaches && "readonly",
    attaches && "readwrite",
    attaches && may("admin:DrainNode") && "operator",
    attaches && may("admin:TestPolicies") && "auditor",
    writes && may("admin:CreateJoinToken") && "administrator",
    isUser && mayChange("admin:AddToGroup") && "groups",
    attaches && "policies",
    (!isUser || mayChange("admin:DetachPolicy")) && "nothing",
  ] as const;
  return choices.filter((choice) => choice !== false);
}

export function firstGrant(kind: Holder["kind"]): Grant {
  const choices = choicesFor(kind);
  const choice = choices.find((one) => one === "ownbuckets" || one === "bucket") ?? "nothing";
  return { choice, place: NO_BUCKET, names: [] };
}

export function isComplete({ choice, names }: Grant): boolean {
  return names.length > 0 || (choice !== "groups" && choice !== "policies");
}

export async function give(holder: Holder, { choice, place, names }: Grant): Promise<void> {
  switch (choice) {
    case "ownbuckets": // a user of the admin API begins with it
    case "nothing":
      return;
    case "bucket":
      return putInline(holder, POLICY_NAME, (await call("app-policy", place)).policy);
    case "administrator":
      return putInline(holder, "administrator", JSON.stringify(EVERYTHING, null, 2));
    case "groups":
      for (const group of names) await setMember(group, holder.name, true);
      return;
    case "policies":
      for (const id of names) await attachById(holder, id);
      return;
    default:
      await setAttached(holder, builtIn(choice), true);
  }
}

interface GrantProps {
  kind: Holder["kind"];
  value: Grant;
  onChange: (grant: Grant) => void;
}

export function GrantFields({ kind, value, onChange }: GrantProps) {
  const { choice } = value;
  const picked = {
    chosen: value.names,
    onChange: (names: string[]) => onChange({ ...value, names }),
  };
  return (
    <>
      <Field label={t.access.whatMayTheyDo} hint={t.access.grants[choice].hint}>
        <Select
          value={choice}
          options={choicesFor(kind).map((one) => ({
            value: one,
            label: t.access.grants[one].label,
          }))}
          onChange={(next) => onChange({ ...value, choice: next, names: [] })}
        />
      </Field>
      {choice === "bucket" && (
        <BucketFields value={value.place} onChange={(place) => onChange({ ...value, place })} />
      )}
      {choice === "groups" && (
        <Picker label={t.access.parts.groups} options={namesOf(listGroups)} {...picked} />
      )}
      {choice === "policies" && (
        <Picker label={t.access.parts.policies} options={policyOptions(kind)} {...picked} />
      )}
    </>
  );
}
