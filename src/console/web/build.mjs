// Bundles the console into FOLDER, and writes the C++ source that holds the files, plain and
// gzipped. The bytes stand in that source itself, so that ccache sees every change of them.
// usage: node build.mjs FOLDER
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

import { buildSync } from "esbuild";

const MOST_GZIPPED_BYTES = 300_000;

const here = dirname(fileURLToPath(import.meta.url));
const folder = resolve(process.argv[2]);

function bundle() {
  try {
    return buildSync({
      absWorkingDir: here,
      entryPoints: { console: "src/main.tsx" },
      outdir: folder,
      bundle: true,
      minify: true,
      target: ["chrome123", "firefox125", "safari17.5"],
      banner: { js: "/*! Includes Preact, (c) Jason Miller, under the MIT licence. */" },
      metafile: true,
      write: false,
    });
  } catch (error) {
    if (!error.errors) throw error;
    process.exit(1); // esbuild has said why
  }
}

function literal(bytes) {
  const octal = (letter) => "\\" + letter.charCodeAt(0).toString(8).padStart(3, "0");
  return `"${bytes.toString("latin1").replace(/[^ -~]|["\\?]/g, octal)}"sv`;
}

const sha256 = (bytes, form) => createHash("sha256").update(bytes).digest(form);

function source(files) {
  const row = ({ path, type, plain, gzipped = "", hashes = "" }) => {
    const tag = `W/"${sha256(plain, "hex").slice(0, 32)}"`;
    return `    {${[path, type, plain, gzipped, tag, hashes].map(literal).join(",\n     ")}},\n`;
  };
  return `// Written by src/console/web/build.mjs.
#include "console/web_files.h"

namespace hamster::console {

using namespace std::string_view_literals;

static constexpr WebFile kFiles[] = {
${files.map(row).join("")}};

std::span<const WebFile> built_files() { return kFiles; }

}  // namespace hamster::console
`;
}

const { outputFiles, metafile } = bundle();
const bundled = (name) => Buffer.from(outputFiles.find((f) => f.path.endsWith(name)).contents);
const files = [
  ["/", "text/html; charset=utf-8", readFileSync(join(here, "index.html"))],
  ["/console.js", "text/javascript; charset=utf-8", bundled(".js")],
  ["/console.css", "text/css; charset=utf-8", bundled(".css")],
  ["/icon.svg", "image/svg+xml", readFileSync(join(here, "icon.svg"))],
].map(([path, type, plain]) => ({ path, type, plain, gzipped: gzipSync(plain, { level: 9 }) }));

const total = files.reduce((sum, file) => sum + file.gzipped.length, 0);
if (total >= MOST_GZIPPED_BYTES) {
  console.error(`console: ${total} bytes gzipped; it must stay under ${MOST_GZIPPED_BYTES}`);
  process.exit(1);
}

mkdirSync(folder, { recursive: true });
for (const { path, plain, gzipped } of files) {
  const name = join(folder, path === "/" ? "index.html" : path);
  writeFileSync(name, plain);
  writeFileSync(`${name}.gz`, gzipped);
}
const target = join(folder, "built_files.cc");
const inputs = Object.keys(metafile.inputs).map((input) => resolve(here, input));
const [made, ...needed] = [target, ...inputs].map((path) => path.replaceAll(" ", "\\ "));
writeFileSync(`${target}.d`, `${made}: ${needed.join(" ")}\n`);
writeFileSync(target, source(files));
