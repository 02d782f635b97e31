// The upload of one file. All checksums are taken before the first byte is sent, and the server
// checks each: so the object is the file as it was at one moment, or there is none. Nothing that
// exists is replaced unless the user has said so.
import {
  RequestError,
  type S3Request,
  crc32,
  crc32Header,
  hasCode,
  isDenied,
  s3,
  s3Stream,
} from "../api";
import { notUnderstood } from "../api/http";
import { t } from "../texts";
import { formatPercent, visible } from "../ui";
import type { Job, Outcome } from "./job";
import { Landing } from "./landing";
import {
  type Condition,
  type Part,
  type Upload,
  abortUpload,
  beginUpload,
  completeUpload,
  cutIntoParts,
  partsOf,
} from "./multipart";
import { AT_ONCE, Turns, inParallel } from "./parallel";
import { checkLength, isFolderKey, nameOf } from "./places";
import { type UnfinishedFile, abandoned, forget, remember, whileRunning } from "./unfinished";

const PART_BYTES = 8 * 1024 * 1024;
const READ_BYTES = 2 * 1024 * 1024;
const STALLED_MS = 120_000;

/** For all uploads together. */
const connections = new Turns(AT_ONCE);

/** "renamed": the user keeps both files, so it must be sent under another name. */
type Attempt = Outcome | "renamed";

interface Piece {
  number: number;
  start: number;
  end: number;
  crc32: string;
}

async function read(blob: Blob): Promise<Uint8Array> {
  try {
    return new Uint8Array(await blob.arrayBuffer());
  } catch (error) {
    throw new Error(t.transfer.unreadable, { cause: error });
  }
}

/** Frees the parts on the server. If that fails, the tray goes on offering it. */
export async function discard({ bucket, key, id }: UnfinishedFile): Promise<void> {
  try {
    await abortUpload({ bucket, key, uploadId: id });
  } catch (error) {
    if (!isDenied(error)) throw error;
  }
  forget(id);
}

export class FileUpload {
  /** What it has added to the bytes of the job. */
  private counted = 0;
  private landing: Landing;

  constructor(
    private readonly job: Job,
    private readonly bucket: string,
    private readonly wanted: string,
    private readonly file: File,
  ) {
    this.landing = new Landing(job, wanted);
  }

  get key(): string {
    return this.landing.key;
  }

  async run(): Promise<Outcome> {
    this.landing = new Landing(this.job, this.wanted);
    try {
      checkLength(this.key);
      for (;;) {
        this.save(-this.counted);
        const attempt = await this.attempt();
        if (attempt !== "renamed") return attempt;
      }
    } finally {
      this.save(this.file.size - this.counted);
    }
  }

  private async attempt(): Promise<Attempt> {
    if (!(await this.landing.mayWrite())) return "skipped";
    const isLarge = this.file.size > PART_BYTES;
    // This only spares sending in vain. What protects a file is the condition of the write.
    const looks = isLarge || (this.job.answers.has("file") && !isFolderKey(this.key));
    const instead = looks && (await this.landing.seemsTaken()) && (await this.giveWay());
    return instead || (isLarge ? this.sendInParts() : this.sendWhole());
  }

  private get type(): Record<string, string> {
    return { "content-type": this.file.type || "application/octet-stream" };
  }

  private progress(bytes: number): void {
    this.counted += bytes;
    this.job.bytes += bytes;
  }

  /** Progress for which nothing is sent. */
  private save(bytes: number): void {
    this.progress(bytes);
    this.job.savedBytes += bytes;
  }

  /** False if the file that is in the way is to be replaced. */
  private async giveWay(): Promise<Attempt | false> {
    const { key, file } = this;
    const incoming = { size: file.size, modified_ms: file.lastModified };
    if (isFolderKey(key) || !(await this.landing.settle("file", incoming))) return "skipped";
    return this.key !== key && "renamed";
  }

  /** Writes if there is no such file, or the user wants it replaced. */
  private async write(request: (condition: Condition) => Promise<unknown>): Promise<Attempt> {
    try {
      await request(this.landing.condition);
    } catch (error) {
      if (!hasCode(error, "PreconditionFailed")) throw error;
      return (await this.giveWay()) || this.write(request);
    }
    return "done";
  }

  private async checksumOf(start: number, end: number): Promise<string> {
    let sum = 0;
    for (let at = start; at < end; at += READ_BYTES) {
      const slice = this.file.slice(at, Math.min(end, at + READ_BYTES));
      sum = crc32(await this.job.persist(() => read(slice)), sum);
    }
    return crc32Header(sum);
  }

  /** One request with bytes of the file. Gives its ETag. */
  private put(piece: Omit<Piece, "number">, { query, headers }: Partial<S3Request>) {
    const { bucket, key, job } = this;
    const body = this.file.slice(piece.start, piece.end);
    const { interruption } = job;
    return connections.take(async () => {
      // To a request, a file that has gone or changed looks like a network that has.
      await read(body.slice(0, 1));
      interruption.throwIfAborted();
      const stopper = new AbortController();
      const stop = () => stopper.abort();
      const stall = () => stopper.abort(new RequestError(0, "Unreachable", t.errors.unreachable));
      let timer = setTimeout(stall, STALLED_MS);
      let sent = 0;
      const onProgress = (bytes: number) => {
        this.progress(bytes - sent);
        sent = bytes;
        clearTimeout(timer);
        timer = setTimeout(stall, STALLED_MS);
      };
      interruption.addEventListener("abort", stop);
      try {
        const all = { ...headers, "x-amz-checksum-crc32": piece.crc32 };
        const { signal } = stopper;
        const request = { bucket, key, query, headers: all, body, signal, onProgress };
        const etag = (await s3({ method: "PUT", ...request })).headers.get("etag");
        if (etag === null) throw notUnderstood();
        onProgress(body.size);
        return etag;
      } catch (error) {
        this.progress(-sent);
        if (hasCode(error, "BadDigest")) throw new Error(t.transfer.damaged, { cause: error });
        if (!hasCode(error, "Http413")) throw error;
        const megabytes = Math.max(16, Math.ceil(body.size / 2 ** 20) + 1);
        throw new Error(t.transfer.proxyLimit(megabytes), { cause: error });
      } finally {
        clearTimeout(timer);
        interruption.removeEventListener("abort", stop);
      }
    });
  }

  /** Whether the object has the very bytes of this small file. */
  private async isStored(): Promise<boolean> {
    const { bucket, key, file } = this;
    try {
      const response = await s3Stream({ method: "GET", bucket, key, signal: this.job.signal });
      if (Number(response.headers.get("content-length")) !== file.size) {
        await response.body?.cancel();
        return false;
      }
      const [ours, theirs] = [await read(file), new Uint8Array(await response.arrayBuffer())];
      return ours.every((byte, at) => byte === theirs[at]);
    } catch {
      return false;
    }
  }

  private async sendWhole(): Promise<Attempt> {
    const end = this.file.size;
    const piece = { start: 0, end, crc32: await this.checksumOf(0, end) };
    return this.write((query) =>
      this.job.persist(async (isRepeated) => {
        try {
          await this.put(piece, { query, headers: this.type });
        } catch (error) {
          // What is in the way may be this very upload, whose answer was lost.
          const mayBeOurs = isRepeated && hasCode(error, "PreconditionFailed");
          if (!mayBeOurs || !(await this.isStored())) throw error;
        }
      }),
    );
  }

  private async cut(): Promise<Piece[]> {
    const { job, file } = this;
    const pieces = [];
    try {
      for (const range of cutIntoParts(file.size, PART_BYTES)) {
        const share = formatPercent(range.start / file.size);
        job.note = t.transfer.reading(visible(nameOf(this.key)), share);
        pieces.push({ ...range, crc32: await this.checksumOf(range.start, range.end) });
      }
    } finally {
      job.note = undefined;
    }
    return pieces;
  }

  /** The parts on the server, unless anything hints that they are of another file. */
  private async keptParts(earlier: UnfinishedFile, pieces: Piece[]) {
    const { bucket, key, file } = this;
    if (earlier.size !== file.size || earlier.modified !== file.lastModified) return undefined;
    try {
      const parts = await partsOf(this.job, { bucket, key, uploadId: earlier.id });
      const allFit = [...parts].every(([number, part]) => {
        const piece = pieces[number - 1];
        return piece?.crc32 === part.checksum && piece.end - piece.start === part.size;
      });
      return allFit ? parts : undefined;
    } catch (error) {
      if (isDenied(error) || hasCode(error, "NoSuchUpload")) return undefined;
      throw error;
    }
  }

  private async resumeOrBegin(pieces: Piece[]): Promise<[UnfinishedFile, Map<number, Part>]> {
    const { bucket, key, file } = this;
    for (const earlier of await abandoned()) {
      if (earlier.is !== "file" || earlier.bucket !== bucket || earlier.key !== key) continue;
      const parts = await this.keptParts(earlier, pieces);
      if (parts) {
        const sent = [...parts.values()].reduce((sum, part) => sum + part.size, 0);
        this.save(sent);
        return [{ ...earlier, sent }, parts];
      }
      await this.job.persist(() => discard(earlier));
    }
    const begun = await this.job.persist(() => beginUpload(bucket, key, { headers: this.type }));
    const { name, size, lastModified: modified } = file;
    return [
      { is: "file", id: begun.uploadId, bucket, key, name, size, modified, sent: 0 },
      new Map(),
    ];
  }

  private async sendInParts(): Promise<Attempt> {
    const { job, bucket, key, file } = this;
    const pieces = await this.cut();
    const [record, parts] = await this.resumeOrBegin(pieces);
    const upload: Upload = { bucket, key, uploadId: record.id };
    const sendPart = async (piece: Piece) => {
      const query = { uploadId: record.id, partNumber: piece.number };
      const etag = await job.persist(() => this.put(piece, { query }));
      parts.set(piece.number, { etag, checksum: piece.crc32 });
      record.sent += piece.end - piece.start;
      remember(record);
    };
    return whileRunning(record.id, async () => {
      remember(record);
      try {
        await inParallel(
          pieces.filter(({ number }) => !parts.has(number)),
          sendPart,
        );
        const outcome = await this.write((condition) =>
          job.persist(() => completeUpload(upload, parts, file.size, condition)),
        );
        if (outcome === "done") forget(record.id);
        else await discard(record).catch(() => undefined);
        return outcome;
      } catch (error) {
        const isLost = hasCode(error, "NoSuchUpload", "ConditionalRequestConflict");
        if (isLost || job.signal.aborted || parts.size === 0) {
          await discard(record).catch(() => undefined);
        }
        throw isLost ? new Error(t.transfer.uploadLost) : error;
      }
    });
  }
}
