// The XML of S3 and IAM, as one small tree for reading and writing. The browser's own parser is not
// used: it refuses the control characters that keys may have.

const ENTITIES: Partial<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
};

function escaped(text: string): string {
  return text.replace(/[&<>"'\p{Cc}\u2028]/gu, (letter) => `&#${letter.charCodeAt(0)};`);
}

function unescaped(text: string): string {
  return text.replace(/&(#x[\da-f]+|#\d+|\w+);/gi, (whole, name: string) =>
    name.startsWith("#")
      ? String.fromCodePoint(Number(`0${name.slice(1)}`))
      : (ENTITIES[name] ?? whole),
  );
}

export class Xml {
  readonly children: Xml[] = [];
  readonly attributes: Record<string, string> = {};
  /** The text of an element without children. */
  value = "";

  constructor(readonly name: string) {}

  /** The first element at this path below. */
  child(...path: string[]): Xml | undefined {
    return path.reduce<Xml | undefined>(
      (at, name) => at?.children.find((child) => child.name === name),
      this,
    );
  }

  /** All elements with the last name of the path. */
  all(...path: string[]): Xml[] {
    const parent = this.child(...path.slice(0, -1));
    return parent?.children.filter((child) => child.name === path.at(-1)) ?? [];
  }

  /** Empty if the element is missing. */
  text(...path: string[]): string {
    return this.child(...path)?.value ?? "";
  }

  number(...path: string[]): number | undefined {
    const text = this.text(...path);
    return text === "" ? undefined : Number(text);
  }

  flag(...path: string[]): boolean {
    return this.text(...path).toLowerCase() === "true";
  }

  toString(): string {
    const attributes = Object.entries(this.attributes).map(([k, v]) => ` ${k}="${escaped(v)}"`);
    const content = this.children.length > 0 ? this.children.join("") : escaped(this.value);
    return `<${this.name}${attributes.join("")}>${content}</${this.name}>`;
  }
}

type Child = Xml | false | null | undefined;

/** `xml("Tag", [xml("Key", key), wanted && xml("Value", value)])` */
export function xml(name: string, content: string | number | boolean | Child[] = []): Xml {
  const element = new Xml(name);
  if (Array.isArray(content)) element.children.push(...content.filter((child) => !!child));
  else element.value = String(content);
  return element;
}

/** The root element; undefined unless the text is one whole document. */
export function parseXml(text: string): Xml | undefined {
  const token = /<\?.*?\?>|<!--.*?-->|<(\/?)([\w:.-]+)([^>]*?)(\/?)>|([^<]+)/gsy;
  const top = new Xml("");
  const open = [top];
  for (const [, closes, name, attributes = "", isEmpty, between] of text.matchAll(token)) {
    const parent = open.at(-1) ?? top;
    if (between !== undefined) parent.value += unescaped(between);
    if (name === undefined) continue;
    if (closes) {
      if (open.pop()?.name !== name) return undefined;
      continue;
    }
    const element = new Xml(name);
    for (const [, key = "", value = ""] of attributes.matchAll(/([\w:.-]+)="([^"]*)"/g)) {
      element.attributes[key] = unescaped(value);
    }
    parent.children.push(element);
    if (!isEmpty) open.push(element);
  }
  return open.length === 1 && top.children.length === 1 ? top.children[0] : undefined;
}
