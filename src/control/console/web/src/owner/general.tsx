// The first tab of the settings: what the bucket holds and how, its quota, its tags, and its end.
import { may as mayAdminister } from "../api";
import { links } from "../router";
import { t } from "../texts";
import { Badge, LinkButton, Loaded, Setting, Settings, formatCount } from "../ui";
import { CompressionSetting } from "./compression";
import { DeleteSetting } from "./delete_bucket";
import { ExpectedWriteSetting } from "./expected_write";
import { type Scope, useStored } from "./scope";
import { TagsSetting } from "./tags";
import { QuotaSetting, UsageFigures, readUsage } from "./usage";

export function General({ scope }: { scope: Scope }) {
  const { bucket, info } = scope;
  const { may } = info;
  const load = useStored(scope, readUsage);
  const usage = load.data;
  const hasQuota = usage?.bytes !== undefined;
  const seesCompression = mayAdminister("admin:GetCompression");
  const seesWrites = mayAdminister("admin:ListBuckets");
  return (
    <>
      <Loaded load={load}>{() => usage && <UsageFigures usage={usage} />}</Loaded>
      {(hasQuota || seesCompression || seesWrites || may.list_uploads || may.tags.read) && (
        <Settings>
          {hasQuota && <QuotaSetting scope={scope} usage={usage} />}
          {seesCompression && <CompressionSetting bucket={bucket} />}
          {seesWrites && <ExpectedWriteSetting scope={scope} />}
          {may.list_uploads && (
            <Setting
              title={t.owner.uploads}
              explanation={t.owner.uploadsMean}
              state={
                usage?.uploads !== undefined && (
                  <Badge>{usage.uploads > 0 ? formatCount(usage.uploads) : t.owner.none}</Badge>
                )
              }
              control={
                usage?.uploads !== 0 && (
                  <LinkButton href={links.bucketSettings(bucket, "uploads")}>
                    {t.owner.showUploads}
                  </LinkButton>
                )
              }
            />
          )}
          {may.tags.read && <TagsSetting scope={scope} />}
        </Settings>
      )}
      {may.delete_bucket && (
        <Settings>
          <DeleteSetting scope={scope} />
        </Settings>
      )}
    </>
  );
}
