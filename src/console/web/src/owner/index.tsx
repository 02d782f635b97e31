// New buckets, the settings of a bucket, and the policy editor.
import "./owner.css";

import { links } from "../router";
import { t } from "../texts";
import { Page } from "../ui";

export { AppAccess } from "./app_access";
export { NewBucket } from "./new_bucket";
export { PolicyEditor } from "./policy_editor";
export { confirmPolicy } from "./policy_question";
export { formatPolicy } from "./policy_text";
export { PolicySummary } from "./policy_words";
export { PublicFolder } from "./public_folder";

export function BucketSettings({ bucket }: { bucket: string; path: readonly string[] }) {
  return <Page title={t.owner.settings} crumbs={[{ label: bucket, href: links.bucket(bucket) }]} />;
}
