// A line chart that begins at zero. An unknown value is a gap, never a zero. Pointing or the arrow
// keys choose the moment whose values the legend shows.
import { useId, useState } from "preact/hooks";

import { t } from "../texts";
import { type Tone, formatTime } from "../ui";

export type Values = readonly (number | null)[];

export interface Line {
  label: string;
  tone: Tone;
  values: Values;
}

export interface Scale {
  format: (value: number) => string;
  /** Each unit is so many times the one before. */
  base: 1000 | 1024;
  /** The axis reaches at least so far. */
  least: number;
}

export interface Moments {
  /** In milliseconds, the oldest first. */
  times: readonly number[];
  clock: Intl.DateTimeFormat;
  /** What makes the values of each moment incomplete, or "". */
  doubts: readonly string[];
}

/** The first round number that reaches `most`. Its half is round, too. */
function topOf(most: number, { base, least }: Scale): number {
  const wanted = Math.max(most, least);
  const unit = base ** Math.floor(Math.log(wanted) / Math.log(base));
  const steps = [1, 2, 4, 6, 10, 20, 40, 60, 100, 200, 400, 600];
  return unit * (steps.find((step) => step * unit >= wanted) ?? base);
}

/** The stretches of `items` for which `isIn` holds, as their first and last index. */
function runsOf<T>(items: readonly T[], isIn: (item: T) => boolean): [number, number][] {
  const runs: [number, number][] = [];
  items.forEach((item, at) => {
    if (!isIn(item)) return;
    const run = runs.at(-1);
    if (run?.[1] === at - 1) run[1] = at;
    else runs.push([at, at]);
  });
  return runs;
}

function Curve({ line: { values, tone }, top }: { line: Line; top: number }) {
  const runs = runsOf(values, (value) => value !== null).map(([first, last]) => {
    const points = values
      .slice(first, last + 1)
      .map((value, at) => `${first + at} ${(100 - (100 * (value ?? 0)) / top).toFixed(1)}`);
    const stroke = `M${points.join("L")}h0`; // "h0" draws a lone value as a dot
    return { stroke, area: `${stroke}V100H${first}z` };
  });
  return (
    <g class={`tone-${tone}`}>
      <path class="operator-area" d={runs.map((run) => run.area).join("")} />
      <path class="operator-line" d={runs.map((run) => run.stroke).join("")} />
    </g>
  );
}

function known(values: Values): number[] {
  return values.filter((value) => value !== null);
}

function indexAfter(key: string, at: number, last: number): number | undefined {
  const page = Math.ceil(last / 10);
  const steps = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 };
  const step = { ...steps, PageDown: -page, PageUp: page, Home: -last, End: last }[key];
  return step === undefined ? undefined : Math.min(Math.max(at + step, 0), last);
}

interface ChartProps {
  title: string;
  lines: readonly Line[];
  scale: Scale;
  moments: Moments;
}

export function Chart({ title, lines, scale, moments: { times, clock, doubts } }: ChartProps) {
  const id = useId();
  const [pointed, point] = useState<number | undefined>(undefined);
  const last = times.length - 1;
  const chosen = pointed === undefined ? undefined : Math.min(pointed, last);
  // The newest step may have only just begun.
  const newest = lines.some((line) => line.values[last] !== null) ? last : last - 1;
  const at = chosen ?? newest;
  const top = topOf(Math.max(...lines.flatMap((line) => known(line.values))), scale);

  const textOf = (value?: number | null) =>
    typeof value === "number" ? scale.format(value) : undefined;
  const reading = [
    formatTime(times[at] ?? 0, "second"),
    ...lines.map(({ label, values }) => `${label}: ${textOf(values[at]) ?? t.operator.noValue}`),
    doubts[at],
  ];
  const summaries = lines.map(({ label, values }) => {
    const all = known(values);
    if (all.length === 0) return t.operator.noValues(label);
    return t.operator.lineSummary(
      label,
      scale.format(Math.min(...all)),
      scale.format(Math.max(...all)),
    );
  });

  const onPointer = (event: PointerEvent) => {
    const { left, width } = (event.currentTarget as HTMLElement).getBoundingClientRect();
    point(Math.max(0, Math.round((last * (event.clientX - left)) / width)));
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const next = event.altKey ? undefined : indexAfter(event.key, at, last);
    if (next === undefined) return;
    event.preventDefault();
    point(next);
  };
  return (
    <figure class="card operator-chart" aria-labelledby={id}>
      <div class="row spread nowrap">
        <h3 id={id}>{title}</h3>
        {chosen !== undefined && <span class="muted small">{clock.format(times[at])}</span>}
      </div>
      <div class="operator-legend small">
        {lines.map(({ label, tone, values }) => (
          <span key={label} class={`tone-${tone}`}>
            <span class="muted">{label}</span> <strong>{textOf(values[at]) ?? "–"}</strong>
          </span>
        ))}
      </div>
      <div class="operator-axis-y" aria-hidden="true">
        {[top, top / 2].map((value) => (
          <span>{scale.format(value)}</span>
        ))}
        <span>0</span>
      </div>
      <div
        class="operator-plot"
        role="slider"
        tabIndex={0}
        aria-labelledby={id}
        aria-describedby={`${id}-summary`}
        aria-valuemin={0}
        aria-valuemax={last}
        aria-valuenow={at}
        aria-valuetext={reading.filter(Boolean).join(", ")}
        onPointerMove={onPointer}
        onPointerDown={onPointer}
        onPointerLeave={(event) => event.pointerType === "mouse" && point(undefined)}
        onBlur={() => point(undefined)}
        onKeyDown={onKeyDown}
      >
        <svg viewBox={`0 0 ${last} 100`} preserveAspectRatio="none" aria-hidden="true">
          {runsOf(doubts, Boolean).map(([first, end]) => (
            <path
              class="operator-doubt"
              d={`M${first} 0H${Math.min(end + 1, last)}V100H${first}z`}
            />
          ))}
          <path class="operator-rule" d={[0, 50, 100].map((y) => `M0 ${y}H${last}`).join("")} />
          {lines.map((line) => (
            <Curve key={line.label} line={line} top={top} />
          ))}
          {chosen !== undefined && <path class="operator-cursor" d={`M${chosen} 0V100`} />}
        </svg>
      </div>
      <div class="operator-axis-x" aria-hidden="true">
        {chosen !== undefined && doubts[at] ? (
          <span>{doubts[at]}</span>
        ) : (
          [0, last].map((index) => <span>{clock.format(times[index])}</span>)
        )}
      </div>
      <p id={`${id}-summary`} class="for-readers">
        {summaries.join(" ")}
      </p>
    </figure>
  );
}
