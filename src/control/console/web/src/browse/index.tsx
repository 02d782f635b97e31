// The list of buckets, and the files in a bucket.
import "./browse.css";

export { Browser } from "./browser";
export { BucketList } from "./bucket_list";
export { FirstSteps } from "./first_steps";
