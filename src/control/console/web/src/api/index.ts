// What the screens use to reach the server.
export { crc32, crc32Header } from "./crc32";
export * from "./errors";
export { sleep, ticketUrl } from "./http";
export * from "./iam";
export * from "./json";
export * from "./s3";
export {
  type Session,
  keepSessionAlive,
  may,
  onLateReturn,
  session,
  whenSignedIn,
} from "./session";
export * from "./xml";
