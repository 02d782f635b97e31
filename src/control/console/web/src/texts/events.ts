// The notifications of a bucket.

export const events = {
  about:
    "Tell an application when files change. Each event arrives at least once, also after the application was down.",
  askRemoveAll: "Remove all rules?",
  files: (prefix: string, suffix: string) => {
    if (prefix && suffix) return `Files that begin with “${prefix}” and end with “${suffix}”.`;
    if (prefix) return `Files that begin with “${prefix}”.`;
    return suffix ? `Files that end with “${suffix}”.` : "All files.";
  },
  idHint: "The receiver gets it with each event.",
  named: (id: string) => `Rule “${id}”.`,
  newRule: "New notification rule",
  noEvent: "Choose at least one event.",
  noRulesHint: "No application is told of changes in this bucket.",
  otherEvents: "Other events",
  rare: {
    "s3:ObjectCreated:Put": "written in one request",
    "s3:ObjectCreated:CompleteMultipartUpload": "written in parts",
    "s3:ObjectCreated:Post": "written by a form",
    "s3:ObjectCreated:Copy": "written as a copy",
    "s3:ObjectRemoved:Delete": "deleted for good",
    "s3:ObjectRemoved:DeleteMarkerCreated": "deleted with a marker",
    "s3:LifecycleExpiration:Delete": "expired for good",
    "s3:LifecycleExpiration:DeleteMarkerCreated": "expired with a marker",
    "s3:ObjectAcl:Put": "given an ACL",
    "s3:ObjectRetention:Put": "given a retention",
    "s3:ObjectLegalHold:Put": "held or released",
  } as Partial<Record<string, string>>,
  removeAll: "Remove all",
  removeAllBody: "No application will be told of further changes in this bucket.",
  rules: "Notification rules",
  suffix: "Paths that end with",
  suffixHint: "For example .jpg",
  tells: (webhook: string, what: string) => `Tells “${webhook}” of files that are ${what}.`,
  testHint: "When you save, a webhook may get a test event.",
  title: "Notifications",
  toWebhooks: "Go to webhooks",
  usual: {
    "s3:ObjectCreated:*": "written",
    "s3:ObjectRemoved:*": "deleted",
    "s3:LifecycleExpiration:*": "expired by a lifecycle rule",
    "s3:ObjectTagging:*": "tagged or untagged",
  } as Partial<Record<string, string>>,
  webhook: "Webhook",
  webhookFails: "Its events do not arrive at the moment",
  webhookFirst: "First add a webhook: the address to which the events go.",
  webhookGone: "This webhook does not exist any more",
  webhookHint: "Its name or its ARN. An administrator adds webhooks, and can tell you the name.",
  when: "Tell it when a file is",
};
