// A browser's PDF viewer runs the scripts of a file, and does not work in a sandbox. So it never
// gets a user's file, but a new one that is written here. In that, strings and streams are in
// hexadecimal and no objects are packed, so every name that a viewer can find has gone through
// `nameText()`. And that writes no name of anything that runs or leads out of the document.
import {
  type Dictionary,
  NULL,
  type Pdf,
  type Value,
  listOf,
  nameIn,
  resolved,
  wholeNumberIn,
} from "./pdf_reader";

const NEVER_WRITTEN = new Set(
  [
    "JS JavaScript AA OpenAction XFA OnInstantiate", // scripts, and what starts by itself
    "URI URL Launch SubmitForm ImportData GoToR GoToE Named", // actions that leave the document
    "EF EmbeddedFile EmbeddedFiles FileAttachment Collection Ref FS", // other files
    "Rendition Movie Sound RichMedia RichMediaContent RichMediaExecute 3D 3DD", // players
    "ObjStm XRef Encrypt Crypt", // what could hide names
  ].flatMap((names) => names.split(" ")),
);
const OF_STREAM = ["Length", "Filter", "DecodeParms", "F", "DP", "FFilter", "FDecodeParms"];
const MOST_WRITTEN_BYTES = 256 * 1024 * 1024;
const DIGITS = new TextEncoder().encode("0123456789abcdef");

/** Some viewers end a name at a NUL. */
function isAllowed(name: string): boolean {
  return !NEVER_WRITTEN.has(name) && !name.includes("\0");
}

function nameText(name: string): string {
  if (!isAllowed(name)) return "null";
  const escape = (letter: string) => `#${letter.charCodeAt(0).toString(16).padStart(2, "0")}`;
  return `/${name.replace(/[^\w.+-]/g, escape)}`;
}

function hexOf(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const hex = new Uint8Array(2 * bytes.length);
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    hex[2 * at] = DIGITS[byte >> 4] ?? 0;
    hex[2 * at + 1] = DIGITS[byte & 15] ?? 0;
  }
  return hex;
}

class Writer {
  /** The old numbers of the objects that are reached so far, with their new ones. */
  private readonly numbers = new Map<number, number>();
  private readonly pieces: (string | Uint8Array<ArrayBuffer>)[] = [];
  private readonly ascii = new TextDecoder();
  private size = 0;

  constructor(private readonly pdf: Pdf) {}

  write(root: Value): Blob {
    this.add("%PDF-1.7\n");
    const trailer = `/Root ${this.text(root)}`;
    const table = ["0000000000 65535 f \n"];
    // The map grows during the loop.
    for (const [old, number] of this.numbers) {
      table.push(`${String(this.size).padStart(10, "0")} 00000 n \n`);
      this.add(`${number} 0 obj\n`);
      this.addObject(this.pdf.objects.get(old) ?? NULL);
      this.add("\nendobj\n");
    }
    const end = `trailer\n<</Size ${table.length} ${trailer}>>\nstartxref\n${this.size}\n%%EOF\n`;
    this.add(`xref\n0 ${table.length}\n${table.join("")}${end}`);
    return new Blob(this.pieces, { type: "application/pdf" });
  }

  private add(piece: string | Uint8Array<ArrayBuffer>): void {
    this.pieces.push(piece);
    this.size += piece.length;
  }

  private addObject(value: Value): void {
    if (value.is !== "dictionary" || !value.stream) return this.add(this.text(value));
    const entry = (name: string) => resolved(this.pdf, value.entries.get(name));
    const hex = hexOf(value.stream.subarray(0, wholeNumberIn(entry("Length")) || undefined));
    const filters = listOf(entry("Filter"));
    const parameters = listOf(entry("DecodeParms"));
    const entries: Dictionary = new Map(
      [...value.entries].filter(([key]) => !OF_STREAM.includes(key)),
    );
    entries.set("Length", { is: "word", text: String(hex.length + 1) });
    entries.set("Filter", {
      is: "array",
      items: [
        { is: "name", name: "ASCIIHexDecode" },
        ...filters.slice(0, 8).map((filter) => resolved(this.pdf, filter) ?? NULL),
      ],
    });
    if (parameters.length > 0)
      entries.set("DecodeParms", { is: "array", items: [NULL, ...parameters] });
    this.add(`${this.text({ is: "dictionary", entries })}\nstream\n`);
    this.add(hex);
    this.add(">\nendstream");
  }

  private text(value: Value): string {
    if (this.size > MOST_WRITTEN_BYTES) throw new RangeError("too large");
    switch (value.is) {
      case "word":
        return value.text;
      case "name":
        return nameText(value.name);
      case "string":
        return `<${this.ascii.decode(hexOf(value.bytes))}>`;
      case "reference": {
        const number = this.numbers.get(value.number) ?? this.numbers.size + 1;
        this.numbers.set(value.number, number);
        return `${number} 0 R`;
      }
      case "array":
        return `[${value.items.map((item) => this.text(item)).join(" ")}]`;
      case "dictionary": {
        // An action of a kind that is never written goes as a whole. Viewers take a string for a
        // kind, too. In an action, F names another file.
        const kind = resolved(this.pdf, value.entries.get("S"));
        if (kind?.is === "string" || kind?.is === "reference") return "null";
        if (!isAllowed(nameIn(kind) ?? "")) return "null";
        const entries = [...value.entries].filter(
          ([key]) => isAllowed(key) && !(key === "F" && kind?.is === "name"),
        );
        return `<<${entries.map(([key, item]) => `${nameText(key)} ${this.text(item)}`).join(" ")}>>`;
      }
    }
  }
}

/** The pages of the document, without scripts, attachments, and links that lead out of it. */
export function writeInertPdf(pdf: Pdf): Blob {
  const catalog = resolved(pdf, pdf.root);
  const pages =
    catalog?.is === "dictionary" ? resolved(pdf, catalog.entries.get("Pages")) : undefined;
  if (pdf.isEncrypted || !pdf.root || pages?.is !== "dictionary") throw new RangeError("no pages");
  return new Writer(pdf).write(pdf.root);
}
