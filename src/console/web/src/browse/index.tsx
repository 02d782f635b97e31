// The list of buckets, and the files in a bucket.
import "./browse.css";

import { links } from "../router";
import { t } from "../texts";
import { Page } from "../ui";

export function BucketList() {
  return <Page title={t.browse.buckets} />;
}

export function Browser({ bucket }: { bucket: string }) {
  return <Page title={bucket} crumbs={[{ label: t.browse.buckets, href: links.buckets() }]} />;
}
