// An application's whole job with the AWS SDK for JavaScript at its defaults.
// usage: node client.mjs BUCKET, with AWS_ENDPOINT_URL and the SDK's other variables set
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import http from "node:http";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import {
  CopyObjectCommand, CreateBucketCommand, DeleteBucketCommand, DeleteObjectCommand,
  DeleteObjectsCommand, GetObjectCommand, PutObjectCommand, S3Client, paginateListObjectsV2,
} from "@aws-sdk/client-s3";
import { Upload } from "@aws-sdk/lib-storage";
import { createPresignedPost } from "@aws-sdk/s3-presigned-post";
import { getSignedUrl } from "@aws-sdk/s3-request-presigner";

// Random bytes that compression shrinks.
function shrinking(size) {
  const data = randomBytes(size);
  for (let i = 0; i < size; i++) if (i % 4) data[i] &= 0x81;
  return data;
}

const Bucket = process.argv[2];
assert(Bucket, "usage: node client.mjs BUCKET");

// Stands in for a resolver that knows BUCKET.localhost and the server's domain.
const httpAgent = new http.Agent({
  keepAlive: true,
  lookup: (name, options, done) =>
    options.all ? done(null, [{ address: "127.0.0.1", family: 4 }]) : done(null, "127.0.0.1", 4),
});
const client = new S3Client({ requestHandler: { httpAgent } });

function same(got, want) {
  assert(want.equals(got), `${got.length} bytes came back that are not the ${want.length} sent`);
}

async function compare(Key, want) {
  const { Body } = await client.send(new GetObjectCommand({ Bucket, Key }));
  same(await Body.transformToByteArray(), want);
}

async function putAndGet(Key, data) {
  await client.send(new PutObjectCommand({ Bucket, Key, Body: data }));
  await compare(Key, data);
}

// lib-storage sends parts side by side; of a stream it does not know the length.
async function parts(Key, data, Body) {
  await new Upload({ client, params: { Bucket, Key, Body } }).done();
  await compare(Key, data);
}

async function copy() {
  const data = shrinking(300_000);
  await putAndGet("from here", data);
  const CopySource = `${Bucket}/from%20here`;
  await client.send(new CopyObjectCommand({ Bucket, Key: "copy", CopySource }));
  await compare("copy", data);
}

// What fetch() does for somebody without keys, through the agent above.
async function request(url, method, body, headers) {
  const answer = await new Promise((resolve, reject) => {
    http.request(url, { agent: httpAgent, method, headers }, resolve).on("error", reject).end(body);
  });
  const content = await buffer(answer);
  assert(answer.statusCode < 300, `${method} ${url}: ${answer.statusCode} ${content}`);
  return content;
}

async function presigned() {
  const data = shrinking(100_000);
  const target = { Bucket, Key: "presigned" };
  const put = await getSignedUrl(client, new PutObjectCommand(target));
  await request(put, "PUT", data, { "Content-Length": data.length });
  same(await request(await getSignedUrl(client, new GetObjectCommand(target)), "GET"), data);
}

async function form() {
  const data = shrinking(100_000);
  const { url, fields } = await createPresignedPost(client, { Bucket, Key: "form" });
  const body = new FormData();
  Object.entries(fields).forEach(([name, value]) => body.append(name, value));
  body.append("file", new Blob([data]), "file.bin");
  const encoded = new Response(body);
  const type = encoded.headers.get("Content-Type");
  await request(url, "POST", Buffer.from(await encoded.arrayBuffer()), { "Content-Type": type });
  await compare("form", data);
}

async function keys() {
  const found = [];
  for await (const page of paginateListObjectsV2({ client, pageSize: 4 }, { Bucket })) {
    found.push(...page.Contents.map(({ Key }) => Key));
  }
  return found;
}

async function deleteAll() {
  const [first, ...rest] = await keys();
  await client.send(new DeleteObjectCommand({ Bucket, Key: first }));
  const Objects = rest.map((Key) => ({ Key }));
  const gone = await client.send(new DeleteObjectsCommand({ Bucket, Delete: { Objects } }));
  assert.equal(gone.Deleted.length, rest.length);
  await client.send(new DeleteBucketCommand({ Bucket }));
}

const large = shrinking(50 << 20);
await client.send(new CreateBucketCommand({ Bucket }));
await putAndGet("small", shrinking(1000));
await putAndGet("large", large);
await parts("parts", large, large);
await parts("stream", large, Readable.from([large.subarray(0, 1000), large.subarray(1000)]));
await copy();
await presigned();
await form();
assert.deepEqual(await keys(), [
  "copy", "form", "from here", "large", "parts", "presigned", "small", "stream",
]);
await deleteAll();
console.log("ok");
