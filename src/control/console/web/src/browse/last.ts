// Controls that depend on an answer stay in their place while the next answer is on its way.
import { useRef } from "preact/hooks";

/** The value; while it is undefined, the last one that was not. */
export function useLast<T>(value: T | undefined): T | undefined {
  const last = useRef(value);
  last.current = value ?? last.current;
  return last.current;
}
