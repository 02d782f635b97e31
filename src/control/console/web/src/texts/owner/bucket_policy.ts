// The policy of a bucket.

export const bucketPolicy = {
  askRemovePolicy: "Remove the policy?",
  bucketPolicy: "Bucket policy",
  bucketPolicyMeans:
    "Gives others access to this bucket, or forbids something to everybody. The owner needs no policy.",
  dropDraft: "Discard changes",
  noPolicy: "This bucket has no policy.",
  policyNotSaved: "The policy was not saved",
  policyRemoved: "The policy was removed",
  removePolicy: "Remove policy",
  removePolicyMeans:
    "Whoever has access only by this policy loses it, and what it forbids is allowed again. Its text is not kept.",
  savePolicy: "Save policy",
};
