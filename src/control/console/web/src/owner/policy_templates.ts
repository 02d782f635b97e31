// Statements to begin with. Each is added to the policy in the editor, and replaces nothing.
import { t } from "../texts";
import { IAM_ARN, type PolicyKind, S3_ARN } from "./policy_text";

interface Template {
  label: string;
  statements: object[];
}

const READ = ["s3:ListBucket", "s3:GetObject"];
const WRITE = ["s3:PutObject", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts"];
// A copy or a move takes the tags along.
const CHANGE = [...WRITE, "s3:DeleteObject", "s3:GetObjectTagging", "s3:PutObjectTagging"];
const READ_WRITE = [...READ, ...CHANGE];
const A_USER = { AWS: `${IAM_ARN}user/NAME` };

function template(label: string, Effect: string, ...statements: object[]): Template {
  return { label, statements: statements.map((one) => ({ Effect, ...one })) };
}

function ofBucket(arn: string): Template[] {
  const Resource = [arn, `${arn}/*`];
  const everybody = { Principal: "*", Action: "s3:*", Resource };
  return [
    template(t.owner.templateUserReads, "Allow", { Principal: A_USER, Action: READ, Resource }),
    template(t.owner.templateUserWrites, "Allow", {
      Principal: A_USER,
      Action: READ_WRITE,
      Resource,
    }),
    template(t.owner.templatePublic, "Allow", {
      Principal: "*",
      Action: "s3:GetObject",
      Resource: `${arn}/public/*`,
    }),
    template(t.owner.templateTls, "Deny", {
      ...everybody,
      Condition: { Bool: { "aws:SecureTransport": "false" } },
    }),
    template(t.owner.templateNetwork, "Deny", {
      ...everybody,
      Condition: { NotIpAddress: { "aws:SourceIp": "10.0.0.0/8" } },
    }),
    template(t.owner.templateNoDelete, "Deny", {
      Principal: "*",
      Action: ["s3:DeleteObject", "s3:DeleteObjectVersion"],
      Resource: `${arn}/*`,
    }),
  ];
}

function ofHolder(arn: string): Template[] {
  const Resource = [arn, `${arn}/*`];
  const own = "${aws:username}/*";
  return [
    template(t.owner.templateRead, "Allow", { Action: READ, Resource }),
    template(t.owner.templateReadWrite, "Allow", { Action: READ_WRITE, Resource }),
    template(t.owner.templateUpload, "Allow", { Action: WRITE, Resource: `${arn}/*` }),
    template(
      t.owner.templateOwnFolder,
      "Allow",
      { Action: ["s3:GetObject", ...CHANGE], Resource: `${arn}/${own}` },
      { Action: "s3:ListBucket", Resource: arn, Condition: { StringLike: { "s3:prefix": own } } },
    ),
  ];
}

function ofRole(): Template[] {
  return [
    template(t.owner.templateTrustUser, "Allow", { Principal: A_USER, Action: "sts:AssumeRole" }),
    template(t.owner.templateTrustGroup, "Allow", {
      Principal: { Federated: `${IAM_ARN}oidc-provider/PROVIDER` },
      Action: "sts:AssumeRoleWithWebIdentity",
      Condition: { "ForAnyValue:StringEquals": { "PROVIDER:groups": "GROUP" } },
    }),
  ];
}

export function templatesFor(kind: PolicyKind, bucket = "BUCKET"): Template[] {
  if (kind === "trust") return ofRole();
  return (kind === "bucket" ? ofBucket : ofHolder)(S3_ARN + bucket);
}
