// Where the user is: `#/segment/segment?name=value`. Only the fragment is used, so the page works
// under any path. Any text survives as a segment or a value.
import { Store, useStore } from "./store";

export interface Route {
  path: readonly string[];
  query: Readonly<Partial<Record<string, string>>>;
}

/** Parameters that are undefined or empty are left out. */
export type Query = Record<string, string | undefined>;

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // typed by hand, with a bare %
  }
}

function cut(text: string, mark: string): [string, string] {
  const at = text.indexOf(mark);
  return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
}

function parse(fragment: string): Route {
  const [path, query] = cut(fragment.slice(1), "?");
  const pairs = query.split("&").filter(Boolean);
  return {
    path: path.split("/").filter(Boolean).map(decode),
    query: Object.fromEntries(
      pairs.map((pair) => cut(pair, "=")).map(([name, value]) => [decode(name), decode(value)]),
    ),
  };
}

export function href(path: readonly string[], query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value
      ? [`${encodeURIComponent(name)}=${encodeURIComponent(value).replaceAll("%2F", "/")}`]
      : [],
  );
  const search = pairs.length > 0 ? `?${pairs.join("&")}` : "";
  return `#/${path.map(encodeURIComponent).join("/")}${search}`;
}

export const route = new Store(parse(location.hash));
addEventListener("hashchange", () => route.set(parse(location.hash)));

export function useRoute(): Route {
  return useStore(route);
}

/** With `replace`, Back skips the place that is left. */
export function go(target: string, { replace = false } = {}): void {
  if (target === location.hash) return;
  if (replace) history.replaceState(null, "", target);
  else history.pushState(null, "", target);
  route.set(parse(location.hash));
}

/** The present place with some parameters changed. */
export function withQuery(changes: Query): string {
  const { path, query } = route.get();
  return href(path, { ...query, ...changes });
}

/** The places to which one part of the console sends the user in another. */
export const links = {
  buckets: () => href(["buckets"]),
  bucket: (bucket: string, prefix?: string) => href(["buckets", bucket], { prefix }),
  bucketSettings: (bucket: string, ...rest: string[]) =>
    href(["buckets", bucket, "settings", ...rest]),
  health: (...rest: string[]) => href(["health", ...rest]),
  nodes: (...rest: string[]) => href(["nodes", ...rest]),
  access: (...rest: string[]) => href(["access", ...rest]),
  encryption: (...rest: string[]) => href(["encryption", ...rest]),
  audit: (query?: Query) => href(["audit"], query),
  alerts: () => href(["alerts"]),
  webhooks: (...rest: string[]) => href(["webhooks", ...rest]),
  imports: (...rest: string[]) => href(["import", ...rest]),
  backups: (...rest: string[]) => href(["backups", ...rest]),
  replication: (...rest: string[]) => href(["replication", ...rest]),
  sites: () => href(["sites"]),
  myKeys: (...rest: string[]) => href(["keys", ...rest]),
};
