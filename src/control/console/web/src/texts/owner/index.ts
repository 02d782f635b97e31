// New buckets, the settings of a bucket, and the policy editor.
import { applications } from "./applications";
import { bucketPolicy } from "./bucket_policy";
import { cors } from "./cors";
import { deleteBucket } from "./delete_bucket";
import { encryption } from "./encryption";
import { expectedWrite } from "./expected_write";
import { lifecycle } from "./lifecycle";
import { newBucket } from "./new_bucket";
import { policyEditor } from "./policy_editor";
import { policyWords } from "./policy_words";
import { publicAccess } from "./public_access";
import { publicFolders } from "./public_folders";
import { settings } from "./settings";
import { usage } from "./usage";
import { versioning } from "./versioning";

export const owner = {
  ...newBucket,
  ...policyWords,
  ...policyEditor,
  ...publicFolders,
  ...applications,
  ...publicAccess,
  ...bucketPolicy,
  ...settings,
  ...usage,
  ...expectedWrite,
  ...deleteBucket,
  ...versioning,
  ...encryption,
  ...lifecycle,
  ...cors,
};
