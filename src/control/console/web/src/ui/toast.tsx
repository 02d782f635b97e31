// Short news of what was done. Screen readers say it. An error stays until it is dismissed.
import { useEffect, useState } from "preact/hooks";

import { Store, useStore } from "../store";
import { t } from "../texts";
import { Button } from "./button";
import { Icon } from "./icon";
import { sentenceOf } from "./status";

interface News {
  key: number;
  text: string;
  /** Why it has failed. */
  reason?: string;
  action?: { label: string; run: () => void };
}

const MOST_SHOWN = 3;
const SHOWN_MS = 6000;
const SHOWN_WITH_ACTION_MS = 15_000;

const shown = new Store<readonly News[]>([]);
let nextKey = 0;

function show(news: Omit<News, "key">): void {
  // Plain good news makes room, so that they do not pile up over the screen.
  const kept = shown.get().filter((old) => old.reason !== undefined || old.action !== undefined);
  shown.set([...kept, { ...news, key: nextKey++ }].slice(-MOST_SHOWN));
}

function dismiss(news: News): void {
  shown.set(shown.get().filter((other) => other !== news));
}

/** `action` is a shortcut, such as Undo. There must be another way to it, for a toast goes. */
export function toast(text: string, action?: News["action"]): void {
  show({ text, action });
}

/** For a failure that has no place of its own on the screen, as that of an entry of a menu. */
export function toastError(text: string, error: unknown): void {
  show({ text, reason: sentenceOf(error) });
}

function Toast({ news }: { news: News }) {
  const { text, reason, action } = news;
  const [isHeld, setHeld] = useState(false);
  useEffect(() => {
    if (isHeld || news.reason !== undefined) return;
    const timer = setTimeout(() => dismiss(news), news.action ? SHOWN_WITH_ACTION_MS : SHOWN_MS);
    return () => clearTimeout(timer);
  }, [news, isHeld]);
  const act = () => {
    dismiss(news);
    action?.run();
  };
  return (
    <div
      class={reason === undefined ? "toast tone-ok" : "toast tone-danger"}
      onPointerEnter={() => setHeld(true)}
      onPointerLeave={() => setHeld(false)}
      onFocusIn={() => setHeld(true)}
      onFocusOut={() => setHeld(false)}
    >
      <Icon name={reason === undefined ? "ok" : "error"} />
      <div class="grow">
        {text}
        {reason && <div class="muted small lines">{reason}</div>}
      </div>
      {action && (
        <Button small onClick={act}>
          {action.label}
        </Button>
      )}
      <Button small icon="close" label={t.ui.dismiss} onClick={() => dismiss(news)} />
    </div>
  );
}

export function Toasts() {
  return (
    <div class="toasts" role="log" aria-live="polite" aria-label={t.ui.notifications}>
      {useStore(shown).map((news) => (
        <Toast key={news.key} news={news} />
      ))}
    </div>
  );
}
