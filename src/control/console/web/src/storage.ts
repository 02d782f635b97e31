// What the browser remembers for this console. Two consoles under different paths of one host keep
// their values apart. Where the browser refuses to store, values last as long as the page.

export class Remembered<T> {
  private readonly key: string;
  private unsaved: { value: T | undefined } | undefined;

  /** "browser": for all tabs, and after a restart. "tab": for this tab only. */
  constructor(
    name: string,
    private readonly scope: "browser" | "tab" = "browser",
  ) {
    this.key = `hamster:${location.pathname}:${name}`;
  }

  get(): T | undefined {
    if (this.unsaved) return this.unsaved.value;
    try {
      const text = this.storage().getItem(this.key);
      return text === null ? undefined : (JSON.parse(text) as T);
    } catch {
      return undefined;
    }
  }

  set(value: T | undefined, tab: Window = window): void {
    try {
      if (value === undefined) this.storage(tab).removeItem(this.key);
      else this.storage(tab).setItem(this.key, JSON.stringify(value));
      this.unsaved = undefined;
    } catch {
      this.unsaved = { value };
    }
  }

  onChangeInOtherTab(listener: () => void): void {
    addEventListener("storage", (event) => {
      if (event.key === this.key || event.key === null) listener();
    });
  }

  private storage(tab: Window = window): Storage {
    return this.scope === "tab" ? tab.sessionStorage : localStorage;
  }
}
