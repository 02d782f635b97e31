// A button that opens a list of actions. Arrows, Home, End, first letters and Escape work.
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { Button, type ButtonLook } from "./button";
import { classes } from "./classes";
import { Icon, type IconName } from "./icon";

export interface MenuItem {
  label: string;
  icon?: IconName;
  onSelect?: () => void;
  /** In place of `onSelect`. */
  href?: string;
  danger?: boolean;
  disabled?: boolean;
  /** Makes it one of several choices. */
  checked?: boolean;
}

export type MenuEntry = MenuItem | "line" | false | undefined;

const MARGIN = 8;

function place(list: HTMLElement, anchor: HTMLElement): void {
  const button = anchor.getBoundingClientRect();
  const { offsetWidth: width, offsetHeight: height } = list;
  const fitsBelow = button.bottom + height + MARGIN < innerHeight;
  const left = button.left + width < innerWidth / 2 ? button.left : button.right - width;
  list.style.left = `${Math.max(MARGIN, left)}px`;
  list.style.top = `${Math.max(MARGIN, fitsBelow ? button.bottom + 4 : button.top - height - 4)}px`;
}

function itemForKey(list: HTMLElement, key: string): HTMLElement | undefined {
  const items = [...list.querySelectorAll<HTMLElement>("[role^=menuitem]:not(:disabled)")];
  const at = items.findIndex((item) => item === document.activeElement);
  const index = { ArrowDown: (at + 1) % items.length, ArrowUp: at - 1, Home: 0, End: -1 }[key];
  if (index !== undefined) return items.at(index);
  if (!/^\S$/u.test(key)) return undefined;
  return [...items.slice(at + 1), ...items].find((item) =>
    item.textContent.toLowerCase().startsWith(key.toLowerCase()),
  );
}

function Item({ item, close }: { item: MenuItem; close: () => void }) {
  const shared = {
    class: classes("menu-item", item.danger && "tone-danger"),
    role: item.checked === undefined ? ("menuitem" as const) : ("menuitemradio" as const),
    "aria-checked": item.checked,
    tabIndex: -1,
    onClick: () => {
      close();
      item.onSelect?.();
    },
    children: (
      <>
        {item.icon && <Icon name={item.icon} />}
        <span class="grow">{item.label}</span>
        {item.checked && <Icon name="check" />}
      </>
    ),
  };
  if (item.href !== undefined && !item.disabled) return <a href={item.href} {...shared} />;
  return <button type="button" disabled={item.disabled} {...shared} />;
}

interface ListProps {
  anchor: HTMLElement;
  items: MenuEntry[];
  show: (anchor: undefined) => void;
}

function List({ anchor, items, show }: ListProps) {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const list = ref.current;
    if (!list) return;
    list.showPopover();
    place(list, anchor);
    itemForKey(list, "Home")?.focus({ preventScroll: true });
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    const closeIfOutside = (event: Event) => {
      if (!event.composedPath().some((at) => at === list || at === anchor)) show(undefined);
    };
    addEventListener("pointerdown", closeIfOutside, options);
    addEventListener("scroll", () => place(list, anchor), options);
    addEventListener("resize", () => place(list, anchor), options);
    return () => listening.abort();
  }, [anchor, show]);

  const close = () => {
    anchor.focus();
    show(undefined);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const next = ref.current && itemForKey(ref.current, event.key);
    if (event.key === "Escape" || event.key === "Tab") close();
    if (next || event.key === "Escape") event.preventDefault();
    event.stopPropagation();
    next?.focus();
  };
  const name = anchor.getAttribute("aria-label") ?? anchor.textContent;
  return (
    <div
      ref={ref}
      class="menu"
      role="menu"
      aria-label={name}
      popover="manual"
      onKeyDown={onKeyDown}
    >
      {items.map((item) => item && (item === "line" ? <hr /> : <Item item={item} close={close} />))}
    </div>
  );
}

/** Without children it shows three dots, and needs a `label`. */
export function Menu({ items, children, icon, ...look }: ButtonLook & { items: MenuEntry[] }) {
  const [anchor, show] = useState<HTMLElement | undefined>(undefined);
  return (
    <>
      <Button
        {...look}
        icon={icon ?? (children === undefined ? "more" : undefined)}
        aria-haspopup="menu"
        aria-expanded={anchor !== undefined}
        onClick={(event) => show(anchor ? undefined : event.currentTarget)}
      >
        {children === undefined ? undefined : (
          <>
            {children}
            <Icon name="chevronDown" class="menu-chevron" />
          </>
        )}
      </Button>
      {anchor && <List anchor={anchor} items={items} show={show} />}
    </>
  );
}
