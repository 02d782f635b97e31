// What arranges a screen below its head.
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";

import { classes } from "./classes";
import { Icon } from "./icon";

interface SectionProps {
  title?: ComponentChildren;
  description?: ComponentChildren;
  actions?: ComponentChildren;
  /** Of the heading: 3 inside a section, a dialog or a side panel. */
  level?: 2 | 3;
  class?: string;
  children?: ComponentChildren;
}

export function Section(props: SectionProps) {
  const { title, description, actions, level = 2, children } = props;
  const Heading = level === 2 ? "h2" : "h3";
  const id = useId();
  return (
    <section class={classes("section", props.class)} aria-labelledby={title ? id : undefined}>
      {title && (
        <div class="section-head">
          <div>
            <Heading id={id}>{title}</Heading>
            {description && <div class="muted">{description}</div>}
          </div>
          {actions && <div class="row">{actions}</div>}
        </div>
      )}
      {children}
    </section>
  );
}

/** A section in a frame. */
export function Card(props: SectionProps) {
  return <Section {...props} class={classes("card", props.class)} />;
}

/** The frame around several `Setting`s. */
export function Settings({ children }: { children: ComponentChildren }) {
  return <div class="settings">{children}</div>;
}

interface SettingProps {
  title: string;
  /** What it means, in plain words. */
  explanation: ComponentChildren;
  /** Beside the title: how it is set, often a `Badge`. */
  state?: ComponentChildren;
  /** At the end of the row: what changes it. */
  control?: ComponentChildren;
  children?: ComponentChildren;
}

export function Setting({ title, explanation, state, control, children }: SettingProps) {
  return (
    <div class="setting" role="group" aria-label={title}>
      <div class="section-head">
        <div>
          <div class="row">
            <strong>{title}</strong>
            {state}
          </div>
          <div class="muted">{explanation}</div>
        </div>
        {control && <div class="row">{control}</div>}
      </div>
      {children}
    </div>
  );
}

export type Fact = readonly [name: ComponentChildren, value: ComponentChildren];

export function Facts({ facts }: { facts: readonly (Fact | false | undefined)[] }) {
  return (
    <dl class="facts">
      {facts.map(
        (fact) =>
          fact && (
            <div>
              <dt>{fact[0]}</dt>
              <dd>{fact[1]}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

interface StatProps {
  label: string;
  value: ComponentChildren;
  children?: ComponentChildren;
}

/** One large figure. Put several into `<div class="grid">`. */
export function Stat({ label, value, children }: StatProps) {
  return (
    <div class="card stat" role="group" aria-label={label}>
      <div class="muted">{label}</div>
      <div class="stat-value">{value}</div>
      {children && <div class="stack tight muted small">{children}</div>}
    </div>
  );
}

/** What few people need, folded away. */
export function Disclosure(props: { title: string; open?: boolean; children: ComponentChildren }) {
  return (
    <details class="disclosure" open={props.open}>
      <summary>
        <Icon name="chevronRight" />
        {props.title}
      </summary>
      <div class="stack">{props.children}</div>
    </details>
  );
}
