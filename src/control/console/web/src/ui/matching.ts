// Filters that run in the page. They judge as the server's does (src/console/ops/name_filter.h).

const plain = (text: string) => text.normalize("NFKD").toLowerCase().toUpperCase();

/** Whatever the case and the Unicode form. */
export function containsTyped(text: string, typed: string): boolean {
  return plain(text).includes(plain(typed.trim()));
}
