// The files that the user has chosen or dropped, with their paths.

export interface Source {
  /** Below the folder to which it goes. That of an empty folder ends in a slash. */
  path: string;
  /** Or why the file or folder cannot be read. */
  file: File | { error: unknown };
}

/** Opens the browser's picker, which it does only during a click. */
export function choose(kind: "file" | "files" | "folder", then: (files: File[]) => void): void {
  const input = document.createElement("input");
  input.type = "file";
  input.hidden = true;
  input.multiple = kind === "files";
  input.webkitdirectory = kind === "folder";
  input.oncancel = () => input.remove();
  input.onchange = () => {
    input.remove();
    if (input.files?.length) then([...input.files]);
  };
  document.body.append(input); // Safari forgets one that is not in the page
  input.click();
}

export function sourceOf(file: File): Source {
  return { path: file.webkitRelativePath || file.name, file };
}

function fileOf(entry: FileSystemEntry, path: string): Promise<Source> {
  return new Promise((resolve) =>
    (entry as FileSystemFileEntry).file(
      (file) => resolve({ path, file }),
      (error) => resolve({ path, file: { error } }),
    ),
  );
}

async function* walk(entries: FileSystemEntry[], above: string): AsyncGenerator<Source> {
  const files = entries.filter((entry) => !entry.isDirectory);
  yield* await Promise.all(files.map((entry) => fileOf(entry, above + entry.name)));
  for (const folder of entries.filter((entry) => entry.isDirectory)) {
    const path = `${above}${folder.name}/`;
    const reader = (folder as FileSystemDirectoryEntry).createReader();
    try {
      // Each call gives some of the entries, and at last none.
      for (let isFirst = true; ; isFirst = false) {
        const some = await new Promise<FileSystemEntry[]>((ok, no) => reader.readEntries(ok, no));
        if (some.length === 0 && isFirst) yield { path, file: new File([], "") };
        if (some.length === 0) break;
        yield* walk(some, path);
      }
    } catch (error) {
      yield { path, file: { error } };
    }
  }
}

/** The browser shows what was dropped only during the event. `tops` are the paths at the top. */
export function dropped(data: DataTransfer): { tops: string[]; sources: AsyncIterable<Source> } {
  const entries: FileSystemEntry[] = [];
  const plain: Source[] = [];
  for (const item of data.items) {
    const entry = item.webkitGetAsEntry();
    const file = item.getAsFile();
    if (entry?.isDirectory) entries.push(entry);
    else if (file) plain.push(sourceOf(file));
  }
  async function* sources() {
    yield* plain;
    yield* walk(entries, "");
  }
  const tops = [...entries.map((entry) => `${entry.name}/`), ...plain.map(({ path }) => path)];
  return { tops, sources: sources() };
}
