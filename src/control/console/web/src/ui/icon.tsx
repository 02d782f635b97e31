// The icons: strokes on a grid of 24 by 24. They are decoration; a text must say the same.
import { classes } from "./classes";

const circle = (x: number, y: number, r: number) =>
  `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;
const box = (x: number, y: number, w: number, h: number) =>
  `M${x + 2} ${y}h${w - 4}q2 0 2 2v${h - 4}q0 2-2 2h${4 - w}q-2 0-2-2v${4 - h}q0-2 2-2z`;
const RING = circle(12, 12, 9);
const SHEET = "M7 3h7l5 5v11q0 2-2 2H7q-2 0-2-2V5q0-2 2-2zM14 3v5h5";
const FOLDER = "M3 7q0-2 2-2h4l2.5 2.5H19q2 0 2 2V17q0 2-2 2H5q-2 0-2-2z";
const TRAY = "M4 15v3q0 2 2 2h12q2 0 2-2v-3";

const PATHS = {
  archive: `${SHEET}M10 7h.5M10 10h.5M9 14h3v3H9z`,
  arrowDown: "M12 5v14M6 13l6 6 6-6",
  arrowUp: "M12 19V5M6 11l6-6 6 6",
  audio: `M9 17V6l10-2v11${circle(6.5, 17, 2.5)}${circle(16.5, 15, 2.5)}`,
  bell: "M4.5 17.5q2-2 2-5V10a5.5 5.5 0 0 1 11 0v2.5q0 3 2 5zM10 20.5q2 1.4 4 0",
  bucket: "M4 7a8 3 0 1 0 16 0A8 3 0 1 0 4 7l2 11.5c.5 3 11.5 3 12 0L20 7",
  chart: "M4 4v16h16M8 15l4-5 3 3 5-6",
  check: "M5 12.5l4.5 4.5L19 7",
  chevronDown: "M6 9l6 6 6-6",
  chevronLeft: "M15 6l-6 6 6 6",
  chevronRight: "M9 6l6 6-6 6",
  chevronUp: "M6 15l6-6 6 6",
  clock: `${RING}M12 7v5l3.5 2`,
  close: "M6 6l12 12M18 6L6 18",
  code: "M8 7l-5 5 5 5M16 7l5 5-5 5M13.5 5l-3 14",
  copy: `${box(9, 9, 11, 11)}M5 15q-1-.5-1-2V6q0-2 2-2h7q1.5 0 2 1`,
  disk: `${box(3, 12, 18, 7)}M3.5 13L6 6q.4-1 1.5-1h9q1.1 0 1.5 1l2.5 7M16 15.5h1`,
  download: `${TRAY}M12 4v11M7.5 10.5L12 15l4.5-4.5`,
  edit: "M4 20l1-4.5L16 4.5q1-1 2 0L19.5 6q1 1 0 2L8.5 19zM14 6.5l3.5 3.5",
  error: `${RING}M12 7.5v5.5M12 16.4v.1`,
  external: "M14 4h6v6M20 4l-9 9M18 14v4q0 2-2 2H6q-2 0-2-2V8q0-2 2-2h4",
  eye: `M2.5 12C7 3.5 17 3.5 21.5 12 17 20.5 7 20.5 2.5 12z${circle(12, 12, 2.5)}`,
  file: SHEET,
  folder: FOLDER,
  globe: `${RING}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
  group: `${circle(9, 8, 3.5)}M2.5 20c0-7.5 13-7.5 13 0M16 4.7c3.5 1 3.5 5.6 0 6.6M18 15q3.5 1.2 3.5 5`,
  health: "M3 12h4l3-7 4 14 3-7h4",
  history: "M4 12a8.5 8.5 0 1 0 2.5-6L4 8.5M4 4v4.5h4.5M12.5 8v4.5l3 1.5",
  image: `${box(3, 4, 18, 16)}${circle(8.5, 9.5, 1.5)}M5 20l10-9 6 5.5`,
  info: `${RING}M12 11v5.5M12 7.6v.1`,
  key: `${circle(8, 15.5, 4.5)}M11.3 12.2L20 3.5M16.5 7l3 3`,
  link: "M9.5 14.5l5-5M11 6.5l1-1a4.6 4.6 0 0 1 6.5 6.5l-1 1M13 17.5l-1 1A4.6 4.6 0 0 1 5.5 12l1-1",
  lock: `${box(5, 10.5, 14, 10)}M8 10.5v-3a4 4 0 0 1 8 0v3`,
  menu: "M4 7h16M4 12h16M4 17h16",
  minus: "M5 12h14",
  moon: "M20 14.5A8.5 8.5 0 1 1 9.5 4 7.5 7.5 0 0 0 20 14.5z",
  more: [5, 12, 19].map((x) => circle(x, 12, 0.8)).join(""),
  move: `${FOLDER}M8.5 13.3h7M13 10.8l2.5 2.5-2.5 2.5`,
  newFolder: `${FOLDER}M12 10.8v5M9.5 13.3h5`,
  ok: `${RING}M8 12.3l2.8 2.7L16 9.5`,
  pause: "M8.5 5v14M15.5 5v14",
  play: "M7 5v14l12-7z",
  plus: "M12 5v14M5 12h14",
  refresh: "M20 12a8 8 0 1 1-2.4-5.7L20 8.5M20 4v4.5h-4.5",
  screen: `${box(3, 4, 18, 12)}M8 20h8M12 16v4`,
  search: `${circle(10.5, 10.5, 6.5)}M15.5 15.5L20 20`,
  send: "M21 3L10.5 13.5M21 3l-6.5 18-4-7.5-7.5-4z",
  server: `${box(3, 4, 18, 7)}${box(3, 13, 18, 7)}M7 7.5h.5M7 16.5h.5`,
  settings: `M4 7.5h8M17 7.5h3M4 16.5h3M12 16.5h8${circle(14.5, 7.5, 2.5)}${circle(9.5, 16.5, 2.5)}`,
  share: `${circle(6, 12, 2.5)}${circle(17.5, 5.5, 2.5)}${circle(17.5, 18.5, 2.5)}M8.3 10.7l7-4M8.3 13.3l7 4`,
  shield: "M12 3l7.5 3v6c0 4.5-3.5 7.5-7.5 9-4-1.5-7.5-4.5-7.5-9V6zM9 12l2.2 2.2L15 10",
  signOut: "M10 4H6q-2 0-2 2v12q0 2 2 2h4M10 12h10M16 8l4 4-4 4",
  sun: `${circle(12, 12, 4)}M12 3v1.5M12 19.5V21M3 12h1.5M19.5 12H21M5.6 5.6l1 1M17.4 17.4l1 1M5.6 18.4l1-1M17.4 6.6l1-1`,
  tag: "M4 4h7.5l9 9-7.5 7.5-9-9zM8.3 8.3h.1",
  text: `${SHEET}M9 13h6M9 17h4`,
  trash: "M4 7h16M9 7V4h6v3M6 7l1 12q.1 1.5 1.5 1.5h7Q16.9 20.5 17 19l1-12M10 11v5.5M14 11v5.5",
  undo: "M8.5 5L4 9.5 8.5 14M4 9.5h10.5a5 5 0 0 1 0 10H11",
  upload: `${TRAY}M12 15V4M7.5 8.5L12 4l4.5 4.5`,
  user: `${circle(12, 8, 4)}M4.5 20.5c0-7.5 15-7.5 15 0`,
  video: `${box(3, 5, 18, 14)}M10 9v6l5-3z`,
  warning: "M10.7 4.5q1.3-2 2.6 0L21 18q1 2-1.3 2H4.3Q2 20 3 18zM12 9.5v4M12 16.7v.1",
};

export type IconName = keyof typeof PATHS;

export function Icon({ name, class: more }: { name: IconName; class?: string }) {
  return (
    <svg class={classes("icon", more)} viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}

const FILE_KINDS: [IconName, RegExp][] = [
  ["folder", /\/$/],
  ["image", /\.(avif|bmp|gif|heic|ico|jpe?g|png|svg|tiff?|webp)$/i],
  ["video", /\.(avi|m4v|mkv|mov|mp4|ogv|webm)$/i],
  ["audio", /\.(aac|flac|m4a|mp3|oga|ogg|opus|wav)$/i],
  ["archive", /\.(7z|bz2|gz|rar|tar|tgz|xz|zip|zst)$/i],
  ["code", /\.(c|cc|css|go|h|html?|java|js|json|py|rs|sh|sql|toml|ts|xml|ya?ml)$/i],
  ["text", /\.(csv|docx?|log|md|odt|pdf|rtf|tsv|txt)$/i],
];

export function iconOfKey(key: string): IconName {
  return FILE_KINDS.find(([, pattern]) => pattern.test(key))?.[0] ?? "file";
}
