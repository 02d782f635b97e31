// The history that the nodes keep in memory. A node forgets it at a restart, so the charts begin
// where it begins, and mark the times that not all nodes remember.
import type { MetricsHistory, Status } from "api-types";

import { go, useRoute, withQuery } from "../router";
import { language, t } from "../texts";
import {
  Loaded,
  Section,
  Select,
  type Tone,
  formatBytes,
  formatDuration,
  formatList,
  useAdmin,
} from "../ui";
import { Chart, type Moments, type Scale, type Values } from "./chart";
import { membersOf } from "./facts";

const RANGES = [
  { value: "15m", label: t.operator.lastQuarter, seconds: 900, every: 5000 },
  { value: "1h", label: t.operator.lastHour, seconds: 3600, every: 20_000 },
  { value: "24h", label: t.operator.lastDay, seconds: 86_400, every: 60_000 },
] as const;
const FEWEST_STEPS = 12;

const figure = new Intl.NumberFormat(language, { maximumSignificantDigits: 3 });
const RATE: Scale = { base: 1000, least: 1, format: (n) => t.operator.perSecond(figure.format(n)) };
const BYTES: Scale = { base: 1024, least: 1024, format: formatBytes };
const FLOW: Scale = { ...BYTES, format: (bytes) => t.operator.perSecond(formatBytes(bytes)) };
const TIME: Scale = {
  base: 1000,
  least: 0.001,
  format: (seconds) =>
    seconds < 1
      ? t.operator.milliseconds(figure.format(1000 * seconds))
      : t.operator.seconds(figure.format(seconds)),
};

type Series = [name: string, label: string, tone: Tone];

const CHARTS: [title: string, scale: Scale, ...series: Series[]][] = [
  [t.operator.requests, RATE, ["requests_per_second", t.operator.answered, "accent"]],
  [
    t.operator.throughput,
    FLOW,
    ["received_bytes_per_second", t.operator.received, "accent"],
    ["sent_bytes_per_second", t.operator.sent, "info"],
  ],
  [
    t.operator.latency,
    TIME,
    ["latency_p50_seconds", t.operator.median, "accent"],
    ["latency_p99_seconds", t.operator.p99, "info"],
  ],
  [
    t.operator.errorsAndRefusals,
    RATE,
    ["errors_per_second", t.operator.failed, "danger"],
    ["refused_per_second", t.operator.refused, "info"],
  ],
  [t.operator.usedSpace, BYTES, ["stored_bytes", t.operator.withParity, "accent"]],
  [t.operator.repairAndMoves, BYTES, ["repair_backlog_bytes", t.operator.leftToDo, "accent"]],
];

function Charts({ history }: { history: MetricsHistory }) {
  const whole = (name: string): Values =>
    history.series.find((one) => one.name === name)?.values ?? [];
  const step = history.step_seconds;
  const silent = history.nodes.filter((node) => node.silent).map((node) => node.name);
  const answering = history.nodes.length - silent.length;
  const remembering = whole("nodes");
  const oldest = remembering.findIndex(Boolean);
  if (oldest < 0) return <p class="muted">{t.operator.noHistory}</p>;

  const from = Math.max(0, Math.min(oldest, remembering.length - 1 - FEWEST_STEPS));
  const counts = remembering.slice(from);
  const end = Date.parse(history.time);
  const spansDays = counts.length * step > 12 * 3600;
  const moments: Moments = {
    times: counts.map((_, at) => end - 1000 * step * (counts.length - 1 - at)),
    clock: new Intl.DateTimeFormat(language, {
      hourCycle: "h23",
      weekday: spansDays ? "short" : undefined,
      hour: "2-digit",
      minute: "2-digit",
      second: step < 60 ? "2-digit" : undefined,
    }),
    doubts: counts.map((n) => (n && n < answering ? t.operator.remembered(n, answering) : "")),
  };
  const notes = [
    oldest > 0 && t.operator.youngHistory(formatDuration((remembering.length - oldest) * step)),
    moments.doubts.some(Boolean) && t.operator.shaded,
    silent.length > 0 && t.operator.historyLacks(formatList(silent)),
  ].filter(Boolean);
  return (
    <>
      <div class="operator-charts">
        {CHARTS.map(([title, scale, ...series]) => (
          <Chart
            key={title}
            title={title}
            scale={scale}
            moments={moments}
            lines={series.map(([name, label, tone]) => ({
              label,
              tone,
              values: whole(name).slice(from),
            }))}
          />
        ))}
      </div>
      {notes.length > 0 && <p class="muted small">{notes.join(" ")}</p>}
    </>
  );
}

export function Graphs({ status, isOld }: { status: Status; isOld: boolean }) {
  const { query } = useRoute();
  const uptimes = membersOf(status).map((member) => member.uptime_seconds ?? 0);
  const isYoung = Math.max(status.uptime_seconds, ...uptimes) < RANGES[0].seconds;
  const range = RANGES.find(({ value }) => value === query.range) ?? RANGES[isYoung ? 0 : 1];
  const { seconds, every } = range;
  const load = useAdmin("POST /v1/metrics/history", { seconds }, { every, refresh: isOld });
  const choice = (
    <Select
      label={t.operator.range}
      value={range.value}
      options={RANGES}
      onChange={(value) => go(withQuery({ range: value }), { replace: true })}
    />
  );
  // While the whole screen is old, it says so once, at its top.
  const told = isOld && load.hasData ? { ...load, error: undefined } : load;
  return (
    <Section title={t.operator.activity} actions={choice}>
      <Loaded load={told} failed={t.operator.historyFailed}>
        {(history) => <Charts history={history} />}
      </Loaded>
    </Section>
  );
}
