// Decides how a file is shown, and fetches no more of it than that needs. Whatever a file claims to
// be, it becomes one of these: plain text, the source of an <img>, <audio> or <video>, or a PDF in
// a sandboxed frame.
import { hasCode, s3Stream, s3Url, ticketUrl } from "../api";
import { notUnderstood, send } from "../api/http";
import { t } from "../texts";
import { etagOf, isPacked } from "./objects";
import type { FileVersion } from "./places";

export interface Previewed extends FileVersion {
  size: number;
  etag?: string;
}

export type Content =
  | { is: "text"; text: string; isPart: boolean; isEnd?: boolean; isPacked?: boolean }
  | { is: "image" | "audio" | "video"; url: string }
  | { is: "pdf"; bytes: Uint8Array }
  | { is: "large" } // it is shown if the user asks
  | { is: "none"; why: string };

export interface Wishes {
  /** Of a text that is too long to show. */
  end: boolean;
  large: boolean;
}

export const TEXT_BYTES = 128 * 1024;
const UNASKED_BYTES = 20 * 1024 * 1024;
const MOST_PDF_BYTES = 64 * 1024 * 1024;

const TYPES = new Map(
  Object.entries({
    "application/pdf": "pdf",
    "audio/aac": "aac",
    "audio/flac": "flac",
    "audio/mp4": "m4a m4b",
    "audio/mpeg": "mp3",
    "audio/ogg": "oga ogg opus",
    "audio/wav": "wav",
    "image/avif": "avif",
    "image/bmp": "bmp",
    "image/gif": "gif",
    "image/jpeg": "jpg jpeg jfif",
    "image/png": "png apng",
    "image/svg+xml": "svg",
    "image/webp": "webp",
    "image/x-icon": "ico",
    "video/mp4": "mp4 m4v mov",
    "video/ogg": "ogv",
    "video/webm": "webm mkv",
  }).flatMap(([type, endings]) => endings.split(" ").map((ending) => [ending, type] as const)),
);

function typeOf(key: string, stored: string): string {
  const type = stored.replace(/;.*/s, "").trim().toLowerCase();
  const saysNothing = /^$|octet-stream$|unknown$|urlencoded$|download$/.test(type);
  return saysNothing
    ? (TYPES.get(key.slice(key.lastIndexOf(".") + 1).toLowerCase()) ?? type)
    : type;
}

/** At most `length` bytes, also if a proxy ignores the range. */
async function readStart(response: Response, length: number) {
  const reader = response.body?.getReader();
  if (!reader) throw notUnderstood();
  const bytes = new Uint8Array(length);
  let filled = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const room = length - filled;
    bytes.set(chunk.value.subarray(0, room), filled);
    filled += Math.min(room, chunk.value.length);
    if (chunk.value.length > room) await reader.cancel();
  }
  return { bytes: bytes.subarray(0, filled), headers: response.headers };
}

async function fetchBytes(file: FileVersion, start: number, length: number, signal: AbortSignal) {
  const { bucket, key, version } = file;
  const headers = { Range: `bytes=${start}-${start + length - 1}` };
  const query = { versionId: version };
  return readStart(await s3Stream({ method: "GET", bucket, key, query, headers, signal }), length);
}

/** Of a file with a Content-Encoding. Undefined if the browser cannot unpack it. */
async function fetchUnpacked(url: string, length: number, signal: AbortSignal) {
  try {
    return (await readStart(await send({ method: "GET", url, signal }), length)).bytes;
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

function isValid(bytes: Uint8Array, encoding: string): boolean {
  try {
    new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: true });
    return true;
  } catch {
    return false;
  }
}

/** Undefined for what is no text. */
function encodingOf(bytes: Uint8Array, stored: string): string | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "utf-16be";
  const declared = /charset="?([\w-]+)/i.exec(stored)?.[1];
  if (declared !== undefined && /^utf-16/i.test(declared) && isValid(bytes, declared))
    return declared;
  const controls = bytes.filter((byte) => byte < 8 || (byte > 13 && byte < 32 && byte !== 27));
  if (controls.includes(0) || controls.length > bytes.length / 50) return undefined;
  if (declared !== undefined && isValid(bytes, declared)) return declared;
  return isValid(bytes, "utf-8") ? "utf-8" : "windows-1252";
}

export async function contentOf(
  shown: Previewed,
  wishes: Wishes,
  signal: AbortSignal,
): Promise<Content> {
  const { bucket, key, version } = shown;
  if (shown.size === 0) return { is: "none", why: t.transfer.emptyFile };
  const first = await fetchBytes(shown, 0, TEXT_BYTES, signal).catch((error: unknown) => {
    throw hasCode(error, "InvalidRequest") ? new Error(t.transfer.clientKey) : error;
  });
  const { headers } = first;
  const size = Number(headers.get("content-range")?.split("/")[1] ?? shown.size);
  const stored = headers.get("x-hamster-content-type") ?? "";
  const type = typeOf(key, stored);
  const unpackedUrl = ticketUrl("unpacked", {
    bucket,
    key,
    version,
    shown_as: type,
    etag: etagOf(headers),
  });
  const unpacked = isPacked(headers) && (await fetchUnpacked(unpackedUrl, TEXT_BYTES + 1, signal));
  const bytes = unpacked ? unpacked.subarray(0, TEXT_BYTES) : first.bytes;
  const encoding = encodingOf(bytes, stored);
  const kind = (["image", "audio", "video"] as const).find((name) => type.startsWith(`${name}/`));
  const isPdf = type === "application/pdf";
  if (isPdf && size > MOST_PDF_BYTES) return { is: "none", why: t.transfer.tooLargeToShow };
  if ((isPdf || kind === "image") && size > UNASKED_BYTES && !wishes.large) return { is: "large" };
  if (isPdf && unpacked) {
    const whole = await fetchUnpacked(unpackedUrl, MOST_PDF_BYTES + 1, signal);
    if (whole && whole.length <= MOST_PDF_BYTES) return { is: "pdf", bytes: whole.slice() };
    return { is: "none", why: whole ? t.transfer.tooLargeToShow : t.transfer.pdfIsDamaged };
  }
  if (isPdf) {
    const whole = bytes.length < size ? await fetchBytes(shown, 0, size, signal) : first;
    return { is: "pdf", bytes: whole.bytes };
  }
  // A playlist would make the player fetch what it names. Nor is any other text for the player.
  const isPlaylist = new TextDecoder().decode(bytes.subarray(0, 1024)).includes("#EXTM3U");
  if (kind === "image" || (kind && !isPlaylist && encoding !== "utf-8")) {
    const query = {
      versionId: version,
      "response-content-type": type,
      "If-Match": etagOf(headers),
    };
    return { is: kind, url: unpacked ? unpackedUrl : s3Url({ bucket, key, query }) };
  }
  if (encoding === undefined) return { is: "none", why: t.transfer.noPreview };
  const isPart = (unpacked ? unpacked.length : size) > bytes.length;
  if (!isPart || !wishes.end) {
    return {
      is: "text",
      text: new TextDecoder(encoding).decode(bytes, { stream: isPart }),
      isPart,
      isPacked: !!unpacked,
    };
  }
  const end = await fetchBytes(shown, size - TEXT_BYTES, TEXT_BYTES, signal);
  const text = new TextDecoder(encoding).decode(end.bytes);
  return { is: "text", text: text.replace(/^[^\n]{0,1000}\n/, ""), isPart, isEnd: true };
}
