// Bundles the console into FOLDER, and writes the C++ source that holds the files, plain and
// gzipped. The bytes stand in that source itself, so that ccache sees every change of them.
// usage: node build.mjs FOLDER
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

import { buildSync } from "esbuild";

import { manual } from "./manual.mjs";

const MOST_GZIPPED_BYTES = 300_000; // of the page, without the viewer of PDFs and the manual
const HTML = "text/html; charset=utf-8";

const here = dirname(fileURLToPath(import.meta.url));
const folder = resolve(process.argv[2]);
const inputs = [];

/** The script and the style that this file and its imports make. */
function bundle(entry, notice) {
  try {
    const { outputFiles, metafile } = buildSync({
      absWorkingDir: here,
      entryPoints: [entry],
      outdir: folder,
      bundle: true,
      minify: true,
      target: ["chrome123", "firefox125", "safari17.5"],
      loader: { ".svg": "dataurl", ".gif": "dataurl" },
      banner: notice ? { js: `/*! Includes ${notice}. */` } : {},
      metafile: true,
      write: false,
    });
    const read = Object.keys(metafile.inputs).filter((input) => !input.startsWith("<data:"));
    inputs.push(...read.map((input) => resolve(here, input)));
    return [".js", ".css"].map((end) => outputFiles.find(({ path }) => path.endsWith(end))?.text);
  } catch (error) {
    if (!error.errors) throw error;
    process.exit(1); // esbuild has said why
  }
}

function literal(bytes) {
  const octal = (letter) => "\\" + letter.charCodeAt(0).toString(8).padStart(3, "0");
  return `"${Buffer.from(bytes)
    .toString("latin1")
    .replace(/[^ -~]|["\\?]/g, octal)}"sv`;
}

const sha256 = (bytes, form) => createHash("sha256").update(bytes).digest(form);

function source(files) {
  const row = ({ path, type, plain, gzipped = "", hashes = "" }) => {
    const tag = `W/"${sha256(plain, "hex").slice(0, 32)}"`;
    return `    {${[path, type, plain, gzipped, tag, hashes].map(literal).join(",\n     ")}},\n`;
  };
  return `// Written by src/control/console/web/build.mjs.
#include "console/web_files.h"

namespace hamster::console {

using namespace std::string_view_literals;

static constexpr WebFile kFiles[] = {
${files.map(row).join("")}};

std::span<const WebFile> built_files() { return kFiles; }

}  // namespace hamster::console
`;
}

const gzip = (bytes) => gzipSync(bytes, { level: 9 });
const file = (path, type, plain) => ({ path, type, plain, gzipped: gzip(plain) });

function filesOfPage() {
  const [script, style] = bundle("src/main.tsx", "Preact, (c) Jason Miller, under the MIT licence");
  return [
    file("/", HTML, readFileSync(join(here, "index.html"))),
    file("/console.js", "text/javascript; charset=utf-8", script),
    file("/console.css", "text/css; charset=utf-8", style),
    file("/icon.svg", "image/svg+xml", readFileSync(join(here, "icon.svg"))),
  ];
}

/** One document that loads nothing, and the files that it may ask the page for. */
function filesOfPdfViewer() {
  const pdfjs = join(here, "node_modules/pdfjs-dist");
  const notice = "pdf.js, (c) Mozilla Foundation, under the Apache License 2.0";
  const [script, style] = bundle("src/pdf/viewer.ts", notice);
  const [worker] = bundle(join(pdfjs, "legacy/build/pdf.worker.mjs"), notice);
  const html = `<!doctype html><html lang="en"><title>PDF</title><style>${style}</style>
<div id="pages" tabindex="0"><div class="pdfViewer"></div></div><script>${script}</script></html>`;
  const hashes = [script, style].map((text) => `'sha256-${sha256(text, "base64")}'`).join(" ");
  const maps = readdirSync(join(pdfjs, "cmaps")).filter((name) => name.endsWith(".bcmap"));
  // Each has its licence in packaging/licences. The package's Liberation fonts are under the GPL.
  const data = [
    ...maps.sort().map((name) => `cmaps/${name}`),
    "standard_fonts/FoxitDingbats.pfb",
    "standard_fonts/FoxitSymbol.pfb",
    "wasm/jbig2.wasm",
    "wasm/openjpeg.wasm",
  ];
  const packed = (name, bytes) => ({
    path: `/pdf/${name}.gz`,
    type: "application/gzip",
    plain: gzip(bytes),
  });
  return [
    { ...file("/pdf/viewer.html", HTML, html), hashes },
    packed("worker.js", worker),
    ...data.map((path) => packed(basename(path), readFileSync(join(pdfjs, path)))),
  ];
}

function filesOfManual() {
  const [script, style] = bundle("src/manual/search.ts");
  const made = manual(resolve(here, "../../../.."));
  inputs.push(...made.inputs);
  return [
    file("/manual/manual.js", "text/javascript; charset=utf-8", script),
    file("/manual/manual.css", "text/css; charset=utf-8", style),
    ...made.files.map((one) => (one.type === "image/png" ? one : file(one.path, one.type, one.plain))),
  ];
}

const page = filesOfPage();
const files = [...page, ...filesOfPdfViewer(), ...filesOfManual()];

const total = page.reduce((sum, { gzipped }) => sum + gzipped.length, 0);
if (total >= MOST_GZIPPED_BYTES) {
  console.error(`console: ${total} bytes gzipped; it must stay under ${MOST_GZIPPED_BYTES}`);
  process.exit(1);
}

mkdirSync(folder, { recursive: true });
for (const { path, plain, gzipped } of page) {
  const name = join(folder, path === "/" ? "index.html" : path);
  writeFileSync(name, plain);
  writeFileSync(`${name}.gz`, gzipped);
}
const target = join(folder, "built_files.cc");
const [made, ...needed] = [target, ...inputs].map((path) => path.replaceAll(" ", "\\ "));
writeFileSync(`${target}.d`, `${made}: ${needed.join(" ")}\n`);
writeFileSync(target, source(files));
