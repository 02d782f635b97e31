// Details beside a list, which stays in view and in use. On a narrow screen it takes all the room.
import type { ComponentChildren } from "preact";
import { useEffect, useId, useLayoutEffect, useRef } from "preact/hooks";

import { t } from "../texts";
import { Button } from "./button";
import { Name } from "./name";

interface SidePanelProps {
  /** May be a user's text. */
  title: string;
  onClose: () => void;
  children: ComponentChildren;
}

export function SidePanel({ title, onClose, children }: SidePanelProps) {
  const panel = useRef<HTMLElement>(null);
  const opener = useRef<Element | null>(null);
  const id = useId();

  useLayoutEffect(() => {
    if (!panel.current?.contains(document.activeElement)) opener.current = document.activeElement;
    panel.current?.focus({ preventScroll: true });
  }, [title]);

  useLayoutEffect(() => {
    const element = panel.current;
    return () => {
      if (!element?.contains(document.activeElement)) return;
      // Later: on a narrow screen the list is hidden until the panel is gone.
      queueMicrotask(() => (opener.current as HTMLElement | null)?.focus({ preventScroll: true }));
    };
  }, []);

  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key === "Escape" && !document.querySelector("dialog[open]")) onClose();
    };
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  }, [onClose]);

  return (
    <section ref={panel} class="side-panel" aria-labelledby={id} tabIndex={-1}>
      <div class="side-panel-head">
        <h2 id={id}>
          <Name text={title} />
        </h2>
        <Button icon="close" label={t.ui.closePanel} onClick={onClose} />
      </div>
      <div class="side-panel-body">{children}</div>
    </section>
  );
}
