// S3 cannot move or change a file: it is written anew. This tells what may be lost by that.
import { s3, unless } from "../api";
import { t } from "../texts";
import { type Load, Loaded, Notice, useLoad } from "../ui";
import type { Folder } from "./places";
import { type Versioning, versioningOf } from "./versioning";

interface Risks {
  versioning: Versioning;
  acls: "on" | "off" | "unknown";
}

async function aclsOf(bucket: string, signal: AbortSignal): Promise<Risks["acls"]> {
  const request = s3({ method: "GET", bucket, query: { ownershipControls: "" }, signal });
  const stored = await unless(request, "OwnershipControlsNotFoundError");
  return stored?.xml.text("Rule", "ObjectOwnership") === "BucketOwnerEnforced" ? "off" : "on";
}

/** The dialog must not go ahead before this has data. */
export function useRisks({ bucket, prefix }: Folder): Load<Risks> {
  return useLoad(
    async (signal) => {
      const { versioning, may } = await versioningOf({ bucket, prefix }, signal);
      const acls = may.policy.read
        ? await unless(aclsOf(bucket, signal), "AccessDenied")
        : undefined;
      return { versioning, acls: acls ?? "unknown" };
    },
    [bucket, prefix],
  );
}

/** `sparesVersions`: no version can be lost, or the dialog tells of that itself. */
export function Losses({ load, sparesVersions }: { load: Load<Risks>; sparesVersions?: boolean }) {
  return (
    <Loaded load={load}>
      {({ versioning, acls }) => (
        <>
          {!sparesVersions && versioning === "suspended" && (
            <Notice tone="warning">{t.transfer.nullGoes.suspended}</Notice>
          )}
          {acls === "on" && <Notice tone="warning">{t.transfer.aclGoes.on}</Notice>}
          {!sparesVersions && versioning === "unknown" && (
            <p class="muted small">{t.transfer.nullGoes.unknown}</p>
          )}
          {acls === "unknown" && <p class="muted small">{t.transfer.aclGoes.unknown}</p>}
        </>
      )}
    </Loaded>
  );
}
