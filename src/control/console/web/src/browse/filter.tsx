// The field of a filter that stands in the URL. It tells its text once the user pauses.
import { useEffect, useRef, useState } from "preact/hooks";

import { go } from "../router";
import { SearchInput } from "../ui";
import { askPath } from "./go_to";

const PAUSE_MS = 250;

interface FilterProps {
  label: string;
  value: string | undefined;
  /** The URL with this filter. */
  linkWith: (filter: string | undefined) => string;
}

export function Filter(props: FilterProps) {
  const [draft, setDraft] = useState<string | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;
  useEffect(() => {
    if (draft === undefined) return;
    const timer = setTimeout(() => {
      const { value, linkWith } = latest.current;
      // One step of Back leaves the filter, however it was typed.
      go(linkWith(draft || undefined), { replace: value !== undefined });
      setDraft((now) => (now === draft ? undefined : now));
    }, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [draft]);
  const onPaste = (event: ClipboardEvent) => {
    const text = event.clipboardData?.getData("text/plain") ?? "";
    if (!text.startsWith("s3://")) return;
    event.preventDefault();
    askPath(undefined, text);
  };
  const value = draft ?? props.value ?? "";
  return <SearchInput label={props.label} value={value} onChange={setDraft} onPaste={onPaste} />;
}
