// How things stand: badges, notices, errors, emptiness, waiting, progress. Colour is never the
// only sign.
import { Component, type ComponentChildren } from "preact";

import { isDenied, messageOf } from "../api/errors";
import { t } from "../texts";
import { Button } from "./button";
import { Icon, type IconName } from "./icon";
import { visible } from "./name";
import { withQuotedCommands } from "./phrases";

export type Tone = "neutral" | "accent" | "info" | "ok" | "warning" | "danger";

const ICON_OF_TONE: Record<Tone, IconName> = {
  neutral: "info",
  accent: "info",
  info: "info",
  ok: "ok",
  warning: "warning",
  danger: "error",
};

interface BadgeProps {
  tone?: Tone;
  icon?: IconName;
  children: ComponentChildren;
}

export function Badge({ tone = "neutral", icon, children }: BadgeProps) {
  return (
    <span class={`badge tone-${tone}`}>
      {icon && <Icon name={icon} />}
      {children}
    </span>
  );
}

interface NoticeProps {
  tone?: Tone;
  icon?: IconName;
  title?: ComponentChildren;
  actions?: ComponentChildren;
  /** Screen readers say it as soon as it appears. */
  alert?: boolean;
  children?: ComponentChildren;
}

export function Notice({ tone = "info", icon, title, actions, alert, children }: NoticeProps) {
  return (
    <div class={`notice tone-${tone}`} role={alert ? "alert" : undefined}>
      <Icon name={icon ?? ICON_OF_TONE[tone]} />
      <div class="notice-text">
        {title && <strong>{title}</strong>}
        {children && <div>{children}</div>}
      </div>
      {actions && <div class="row">{actions}</div>}
    </div>
  );
}

/** The server's messages may quote names, and begin in lower case. For `Prose`. */
export function proseOf(error: unknown): string {
  const lines = messageOf(error).trim().split("\n");
  const text = lines.map((line) => visible(line.trim())).join("\n");
  return text.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase());
}

/** The same as plain text, without the backticks around commands. */
export function sentenceOf(error: unknown): string {
  return withQuotedCommands(proseOf(error));
}

interface ErrorBoxProps {
  /** Undefined shows nothing. */
  error: unknown;
  /** What has failed: "The buckets could not be listed". */
  title?: string;
  retry?: () => void;
}

export function ErrorBox({ error, title, retry }: ErrorBoxProps) {
  if (error === undefined) return null;
  const said = sentenceOf(error);
  const denied = isDenied(error);
  const actions = retry && !denied && (
    <Button small onClick={retry}>
      {t.ui.retry}
    </Button>
  );
  return (
    <Notice alert tone="danger" icon={denied ? "lock" : "error"} title={title} actions={actions}>
      {denied && <p>{t.errors.denied}</p>}
      {!(denied && /^access denied\.?$/i.test(said)) && <p class="lines">{said}</p>}
    </Notice>
  );
}

interface EmptyProps {
  icon?: IconName;
  title: string;
  actions?: ComponentChildren;
  children?: ComponentChildren;
}

export function Empty({ icon, title, actions, children }: EmptyProps) {
  return (
    <div class="empty">
      {icon && <Icon name={icon} class="empty-icon" />}
      <strong>{title}</strong>
      {children && <div class="muted">{children}</div>}
      {actions && <div class="row">{actions}</div>}
    </div>
  );
}

/** It fades in late, so that a quick answer does not flicker. */
export function Loading({ label = t.ui.loading }: { label?: string }) {
  return (
    <div class="loading" role="status">
      <span class="spinner" />
      {label}
    </div>
  );
}

interface BarProps {
  /** For screen readers; show the figures in a text beside the bar. */
  label: string;
  value: number;
  max: number;
  tone?: Tone;
}

function Bar(props: Partial<BarProps> & { role: "progressbar" | "meter" }) {
  const { role, label, value, max = 1, tone = "accent" } = props;
  const percent =
    value === undefined ? undefined : Math.min(100, max > 0 ? (100 * value) / max : 0);
  return (
    <div
      class={`bar tone-${tone}`}
      role={role}
      aria-label={label}
      aria-valuenow={percent === undefined ? undefined : Math.floor(percent)}
    >
      <div style={percent === undefined ? undefined : { width: `${percent}%` }} />
    </div>
  );
}

/** Of work. Without `value` it only shows that something goes on. */
export function Progress(props: Partial<BarProps> & { label: string }) {
  return <Bar role="progressbar" {...props} />;
}

/** Of space. Unless `tone` is given, it changes its colour when it is nearly full. */
export function Meter({ tone, ...props }: BarProps) {
  const share = props.value / props.max;
  const byShare = share >= 0.95 ? "danger" : share >= 0.8 ? "warning" : "info";
  return <Bar role="meter" tone={tone ?? byShare} {...props} />;
}

/** A fault in the code of a screen is shown, and the rest of the console goes on. */
export class ErrorBoundary extends Component<{ resetBy?: unknown }, { error?: unknown }> {
  override componentDidCatch(error: unknown) {
    console.error(error);
    this.setState({ error });
  }

  override componentDidUpdate(before: { resetBy?: unknown }) {
    const mayWorkNow = before.resetBy !== this.props.resetBy && this.state.error !== undefined;
    if (mayWorkNow) this.setState({ error: undefined });
  }

  render() {
    const { error } = this.state;
    if (error === undefined) return this.props.children;
    const retry = () => this.setState({ error: undefined });
    return (
      <div class="page">
        <ErrorBox error={error} title={t.errors.screen} retry={retry} />
      </div>
    );
  }
}
