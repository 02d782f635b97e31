// The list of buckets, and the files in a bucket.
import { bucketList } from "./bucket_list";
import { filePanel } from "./file_panel";
import { folder } from "./folder";
import { past } from "./past";

export const browse = {
  ...bucketList,
  ...folder,
  ...past,
  ...filePanel,
};
