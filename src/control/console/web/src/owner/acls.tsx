// Whether the ACLs of a bucket count, who owns what is written, and what the bucket's ACL gives.
import { useState } from "preact/hooks";

import { type Xml, unless, xml } from "../api";
import { t } from "../texts";
import { Badge, Dialog, Facts, Notice, RadioCards, openDialog, toast, visible } from "../ui";
import { ChangeButton, type Scope, StoredSetting, replace, useStored } from "./scope";
import { readPart, writePart } from "./stored";

const RULES = ["BucketOwnerEnforced", "BucketOwnerPreferred", "ObjectWriter"] as const;
type Ownership = (typeof RULES)[number];

export async function readOwnership(bucket: string, signal?: AbortSignal): Promise<Ownership> {
  const stored = (await readPart(bucket, "ownershipControls", signal))?.text(
    "Rule",
    "ObjectOwnership",
  );
  return RULES.find((rule) => rule === stored) ?? "ObjectWriter";
}

function show(ownership: Ownership): string {
  return t.owner.ownershipHints[ownership];
}

function granteeOf(grant: Xml): string {
  const group = grant.text("Grantee", "URI");
  if (group.endsWith("/AllUsers")) return t.owner.granteeEverybody;
  if (group.endsWith("/AuthenticatedUsers")) return t.owner.granteeUsers;
  return visible(group || grant.text("Grantee", "DisplayName") || grant.text("Grantee", "ID"));
}

async function readWithGrants(bucket: string, signal: AbortSignal) {
  const ownership = await readOwnership(bucket, signal);
  const acl =
    ownership === "BucketOwnerEnforced"
      ? undefined
      : await unless(readPart(bucket, "acl", signal), "AccessDenied");
  return { ownership, grants: acl?.all("AccessControlList", "Grant") ?? [] };
}

function AclDialog({
  scope,
  seen,
  onClose,
}: {
  scope: Scope;
  seen: Ownership;
  onClose: () => void;
}) {
  const [ownership, setOwnership] = useState(seen);
  const write = async () => {
    const rule = xml("Rule", [xml("ObjectOwnership", ownership)]);
    await writePart(scope.bucket, "ownershipControls", xml("OwnershipControls", [rule]));
    toast(t.owner.saved(t.owner.acls));
  };
  return (
    <Dialog
      edits={ownership}
      title={t.owner.acls}
      description={t.owner.aclsMean}
      submit={t.owner.save}
      onClose={onClose}
      onSubmit={() => replace(scope, { seen, read: readOwnership, show, write })}
    >
      <RadioCards
        label={t.owner.ownership}
        value={ownership}
        onChange={setOwnership}
        options={RULES.map((value) => ({
          value,
          label: t.owner.ownerships[value],
          hint: show(value),
        }))}
      />
      {seen === "BucketOwnerEnforced" && ownership !== seen && scope.info.usage?.versions !== 0 && (
        <Notice tone="warning">{t.owner.aclsReturn}</Notice>
      )}
    </Dialog>
  );
}

export function AclSetting({ scope }: { scope: Scope }) {
  const edit = (seen: Ownership) =>
    openDialog((close) => <AclDialog scope={scope} seen={seen} onClose={close} />);
  const permissions: Partial<Record<string, string>> = t.owner.permissions;
  return (
    <StoredSetting title={t.owner.acls} load={useStored(scope, readWithGrants)}>
      {({ ownership, grants }) => ({
        state: <Badge>{ownership === "BucketOwnerEnforced" ? t.owner.isOff : t.owner.isOn}</Badge>,
        explanation: show(ownership),
        control: scope.info.may.policy.write && (
          <ChangeButton what={t.owner.acls} onClick={() => edit(ownership)} />
        ),
        children: grants.length > 0 && (
          <Facts
            facts={grants.map((grant) => [
              granteeOf(grant),
              permissions[grant.text("Permission")] ?? grant.text("Permission"),
            ])}
          />
        ),
      })}
    </StoredSetting>
  );
}
