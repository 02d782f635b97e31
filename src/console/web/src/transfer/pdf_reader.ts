// Reads the objects of a PDF file from its first byte to its last; of two with one number the later
// counts. Time and memory are bounded. Nothing here guards against scripts: pdf_writer.ts does.
import { sleep } from "../api";

export type Dictionary = Map<string, Value>;

export type Value =
  | { is: "word"; text: string } // a number, true, false or null
  | { is: "name"; name: string }
  | { is: "string"; bytes: Uint8Array }
  | { is: "reference"; number: number }
  | { is: "array"; items: Value[] }
  | { is: "dictionary"; entries: Dictionary; stream?: Uint8Array<ArrayBuffer> };

export interface Pdf {
  objects: Map<number, Value>;
  root?: Value;
  isEncrypted: boolean;
}

export const NULL: Value = { is: "word", text: "null" };

const MOST_VALUES = 3_000_000;
const MOST_DEPTH = 64;
const MOST_INFLATED_BYTES = 64 * 1024 * 1024;
const VALUES_BETWEEN_BREAKS = 50_000;

const SPACE = /[\0\t\n\f\r ]*/y;
const COMMENT = /%[^\r\n]*/y;
const REGULAR = /[^\0\t\n\f\r ()<>[\]{}/%]*/y;
const REFERENCE = /(\d{1,10})\s{1,9}\d{1,5}\s{1,9}R(?![a-z])/iy;
const WORD = /^([+-]?\d{0,20}\.?\d{0,40}|true|false)$/;
const ESCAPES: Partial<Record<string, number>> = { n: 10, r: 13, t: 9, b: 8, f: 12 };

class Parser {
  at = 0;
  /** A letter for each byte. Only those of ASCII have the code of their byte. */
  readonly text: string;

  constructor(
    readonly bytes: Uint8Array<ArrayBuffer>,
    private readonly spent: { values: number },
  ) {
    this.text = new TextDecoder("latin1").decode(bytes);
  }

  match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text);
    if (found) this.at = pattern.lastIndex;
    return found;
  }

  /** Skips white space, and then `token` if that follows. */
  takes(token: string): boolean {
    do this.match(SPACE);
    while (this.match(COMMENT));
    const isNext = this.text.startsWith(token, this.at);
    if (isNext) this.at += token.length;
    return isNext;
  }

  value(depth = 0): Value {
    if (++this.spent.values > MOST_VALUES || depth > MOST_DEPTH || this.at >= this.text.length) {
      throw new RangeError("cut off or too large");
    }
    if (this.takes("/")) return { is: "name", name: this.name() };
    if (this.takes("(")) return { is: "string", bytes: this.literalString() };
    if (this.takes("<<")) {
      const entries: Dictionary = new Map();
      while (!this.takes(">>")) {
        const key = this.value(depth + 1);
        if (key.is === "name") entries.set(key.name, this.value(depth + 1));
      }
      return { is: "dictionary", entries };
    }
    if (this.takes("<")) return { is: "string", bytes: this.hexString() };
    if (this.takes("[")) {
      const items = [];
      while (!this.takes("]")) items.push(this.value(depth + 1));
      return { is: "array", items };
    }
    const reference = this.match(REFERENCE);
    if (reference) return { is: "reference", number: Number(reference[1]) };
    const text = this.match(REGULAR)?.[0] ?? "";
    if (text === "") this.at++;
    return /[\de]/.test(text) && WORD.test(text) ? { is: "word", text } : NULL;
  }

  /** The bytes after a dictionary, if it is that of a stream. */
  stream(length: number | undefined): Uint8Array<ArrayBuffer> | undefined {
    if (!this.takes("stream")) return undefined;
    this.match(/ *\r?\n|\r/y);
    const start = this.at;
    if (length !== undefined && length >= 0) {
      this.at += length;
      if (this.match(/[\0\s]{0,9}endstream/y)) return this.bytes.subarray(start, start + length);
      this.at = start;
    }
    const end = this.match(/\r?\n?endstream/g);
    if (!end) throw new RangeError("cut off");
    return this.bytes.subarray(start, end.index);
  }

  private name(): string {
    const start = this.at;
    this.match(REGULAR);
    return String.fromCharCode(
      ...this.bytes.subarray(start, Math.min(this.at, start + 400)),
    ).replace(/#([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  }

  private hexString(): Uint8Array {
    const digits = (this.match(/[^>]*>?/y)?.[0] ?? "").replace(/[^\da-f]/gi, "");
    return Uint8Array.from({ length: Math.ceil(digits.length / 2) }, (_, at) =>
      parseInt(digits.slice(2 * at, 2 * at + 2).padEnd(2, "0"), 16),
    );
  }

  private literalString(): Uint8Array {
    const bytes: number[] = [];
    for (let open = 1; this.at < this.text.length;) {
      const letter = this.text[this.at];
      const byte = this.bytes[this.at++] ?? 0;
      if (letter === "(") open++;
      if (letter === ")" && --open === 0) break;
      if (letter !== "\\") bytes.push(byte);
      else if (!this.match(/\r\n?|\n/y)) {
        const octal = this.match(/[0-7]{1,3}/y)?.[0];
        if (octal !== undefined) bytes.push(parseInt(octal, 8));
        else bytes.push(ESCAPES[this.text[this.at++] ?? ""] ?? this.bytes[this.at - 1] ?? 0);
      }
    }
    return Uint8Array.from(bytes);
  }
}

export function resolved(pdf: Pdf, value: Value | undefined): Value | undefined {
  return value?.is === "reference" ? pdf.objects.get(value.number) : value;
}

export function listOf(value: Value | undefined): Value[] {
  return value === undefined || value === NULL ? [] : value.is === "array" ? value.items : [value];
}

export function nameIn(value: Value | undefined): string | undefined {
  return value?.is === "name" ? value.name : undefined;
}

export function wholeNumberIn(value: Value | undefined): number | undefined {
  return value?.is === "word" && /^\d+$/.test(value.text) ? Number(value.text) : undefined;
}

async function inflate(bytes: Uint8Array<ArrayBuffer>, spent: { inflated: number }) {
  const reader = new Blob([bytes])
    .stream()
    .pipeThrough(new DecompressionStream("deflate"))
    .getReader();
  const chunks = [];
  // Stray bytes behind the end are common. What was read until then is good.
  const next = async () => (await reader.read().catch(() => undefined))?.value;
  for (let chunk = await next(); chunk; chunk = await next()) {
    spent.inflated += chunk.length;
    if (spent.inflated > MOST_INFLATED_BYTES) throw new RangeError("too large");
    chunks.push(chunk);
  }
  return new Uint8Array(await new Blob(chunks).arrayBuffer());
}

/** The objects in an object stream. */
async function unpack(
  entries: Dictionary,
  packed: Uint8Array<ArrayBuffer>,
  spent: { values: number; inflated: number },
) {
  const [filter, ...more] = listOf(entries.get("Filter")).map(nameIn);
  if (more.length > 0 || (filter ?? "FlateDecode") !== "FlateDecode")
    throw new RangeError("unknown filter");
  const parser = new Parser(filter ? await inflate(packed, spent) : packed, spent);
  const first = wholeNumberIn(entries.get("First")) ?? 0;
  const index = [];
  for (let left = wholeNumberIn(entries.get("N")) ?? 0; left > 0 && parser.at < first; left--) {
    index.push([parser.value(), parser.value()].map(wholeNumberIn));
  }
  return index.map(([number = -1, offset = 0]) => {
    parser.at = Math.max(parser.at, first + offset); // never back, so each byte is read once
    return [number, parser.value()] as const;
  });
}

/** Throws a RangeError for a file that is cut off, too large or not understood. */
export async function readPdf(bytes: Uint8Array<ArrayBuffer>, signal: AbortSignal): Promise<Pdf> {
  const pdf: Pdf = { objects: new Map(), isEncrypted: false };
  const spent = { values: 0, inflated: 0 };
  const parser = new Parser(bytes, spent);
  const start = /(?<!\d)(\d{1,10})\s{1,9}\d{1,5}\s{1,9}obj|trailer(?=\s{0,9}<<)/g;
  let lastBreak = 0;
  for (let found = parser.match(start); found; found = parser.match(start)) {
    const value = parser.value();
    if (found[1] !== undefined) pdf.objects.set(Number(found[1]), value);
    if (value.is !== "dictionary") continue;
    const { entries } = value;
    const type = nameIn(entries.get("Type"));
    value.stream = parser.stream(wholeNumberIn(resolved(pdf, entries.get("Length"))));
    if (found[1] === undefined || type === "XRef") {
      pdf.root = entries.get("Root") ?? pdf.root;
      pdf.isEncrypted ||= entries.has("Encrypt");
    } else if (type === "ObjStm" && value.stream) {
      for (const [number, inner] of await unpack(entries, value.stream, spent)) {
        pdf.objects.set(number, inner);
      }
    }
    if (spent.values - lastBreak > VALUES_BETWEEN_BREAKS) {
      lastBreak = spent.values;
      await sleep(0, signal);
    }
  }
  return pdf;
}
