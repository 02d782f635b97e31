// What a form sends to a route that keeps the fields which are left out.

/** The fields that differ. The others may be rounded, or changed by somebody else meanwhile. */
export function changedFields<T extends object>(
  before: Partial<T> | undefined,
  after: T,
): Partial<T> {
  const changed = Object.entries(after).filter(
    ([name, value]) => JSON.stringify(value) !== JSON.stringify(before?.[name as keyof T]),
  );
  return Object.fromEntries(changed) as Partial<T>;
}
