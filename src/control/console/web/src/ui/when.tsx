// A time as "3 hours ago", which stays true. Pointing at it shows the exact time.
import { Store, useStore } from "../store";
import { type Time, formatRelative, formatTime } from "./format";

const tick = new Store(0);
setInterval(() => {
  if (!document.hidden) tick.set(tick.get() + 1);
}, 30_000);

export function When({ time, exact }: { time: Time; exact?: boolean }) {
  useStore(tick);
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return null;
  const [near, full] = [formatRelative(date), formatTime(date, "second")];
  return (
    <time dateTime={date.toISOString()} title={exact ? near : full}>
      {exact ? full : near}
      {!exact && <span class="for-readers">{` (${full})`}</span>}
    </time>
  );
}
