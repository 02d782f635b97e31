// New buckets, the settings of a bucket, and the policy editor.
import "./owner.css";

import { links } from "../router";
import { t } from "../texts";
import { Page } from "../ui";

export function BucketSettings({ bucket }: { bucket: string; path: readonly string[] }) {
  return <Page title={t.owner.settings} crumbs={[{ label: bucket, href: links.bucket(bucket) }]} />;
}
