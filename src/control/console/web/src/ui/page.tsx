// The head of every screen. A new title is a new place: the focus goes to it, so that the keyboard
// and screen readers begin there.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

import { links } from "../router";
import { t } from "../texts";
import { LinkButton } from "./button";
import { Icon } from "./icon";
import { Name, visible } from "./name";
import { Empty } from "./status";

export interface Crumb {
  label: string;
  href: string;
}

export function Breadcrumb({ crumbs }: { crumbs: readonly Crumb[] }) {
  return (
    <nav class="crumbs" aria-label={t.ui.breadcrumb}>
      <ol>
        {crumbs.map((crumb) => (
          <li key={crumb.href}>
            <a href={crumb.href}>
              <Name text={crumb.label} />
            </a>
            <Icon name="chevronRight" />
          </li>
        ))}
      </ol>
    </nav>
  );
}

interface PageProps {
  /** May be a user's text. */
  title: string;
  /** The places above this one. */
  crumbs?: readonly Crumb[];
  badges?: ComponentChildren;
  description?: ComponentChildren;
  actions?: ComponentChildren;
  /** For forms and settings, whose lines should not be long. */
  narrow?: boolean;
  children?: ComponentChildren;
}

export function Page({ title, crumbs, badges, description, actions, narrow, children }: PageProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    document.title = t.ui.documentTitle(visible(title));
    scrollTo(0, 0);
    const isInUse = document.activeElement?.closest("input, textarea, dialog, .side-panel");
    if (!isInUse) heading.current?.focus({ preventScroll: true });
  }, [title]);
  return (
    <div class={narrow ? "page page-narrow" : "page"}>
      <header class="page-head">
        {crumbs && crumbs.length > 0 && <Breadcrumb crumbs={crumbs} />}
        <div class="page-title">
          <h1 ref={heading} tabIndex={-1}>
            <Name text={title} />
          </h1>
          {badges}
        </div>
        {description && <div class="page-description muted">{description}</div>}
        {actions && <div class="page-actions row">{actions}</div>}
      </header>
      {children}
    </div>
  );
}

export function NotFound() {
  const home = <LinkButton href={links.buckets()}>{t.ui.toBuckets}</LinkButton>;
  return (
    <Page title={t.ui.notFound}>
      <Empty icon="search" title={t.ui.notFoundHint} actions={home} />
    </Page>
  );
}

export interface Tab {
  label: string;
  href: string;
  current: boolean;
}

/** Tabs are links, so each has its URL. */
export function Tabs({ label, tabs }: { label: string; tabs: (Tab | false)[] }) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(
        (tab) =>
          tab && (
            <a key={tab.href} href={tab.href} aria-current={tab.current ? "page" : undefined}>
              {tab.label}
            </a>
          ),
      )}
    </nav>
  );
}
