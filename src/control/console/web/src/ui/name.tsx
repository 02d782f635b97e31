// Text that users have chosen: keys, tags, names. It never changes the direction of the text
// around it, and nothing in it is invisible.
import { useEffect, useRef } from "preact/hooks";

import { classes } from "./classes";

const EMOJI = String.raw`\p{Extended_Pictographic}[\uFE0F\p{Emoji_Modifier}]*`;
// Where invisible characters belong to the writing: joined emoji, flags, Persian and Indic words.
const NEEDED = [
  String.raw`${EMOJI}(?:\u200D${EMOJI})+`,
  String.raw`\u{1F3F4}[\u{E0061}-\u{E007A}]{4,6}\u{E007F}`,
  String.raw`[\p{sc=Arabic}\u0900-\u0DFF][\u200C\u200D](?=[\p{sc=Arabic}\u0900-\u0DFF])`,
].join("|");
const INVISIBLE = String.raw`[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\u115F\u1160\u3164\uFFA0]|^ | (?=/?$)`;
const SPECIAL = new RegExp(`${NEEDED}|(${INVISIBLE})`, "gu");
const RIGHT_TO_LEFT = /[\u0590-\u08FF\uFB1D-\uFDFF\uFE70-\uFEFC]/;
const NAMED: Partial<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t", " ": "␣" };

function markOf(letter: string): string {
  const number = (letter.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  return NAMED[letter] ?? `[U+${number}]`;
}

/** Ordinary text at the even places, marks at the odd ones. */
function piecesOf(text: string): string[] {
  const pieces = [];
  let from = 0;
  for (const { 1: letter, index } of text.matchAll(SPECIAL)) {
    if (letter === undefined) continue;
    pieces.push(text.slice(from, index), markOf(letter));
    from = index + letter.length;
  }
  return [...pieces, text.slice(from)];
}

/** As `Name`, where only a string will do: in a sentence, a title or a label. */
export function visible(text: string): string {
  const shown = piecesOf(text).join("");
  return RIGHT_TO_LEFT.test(shown) ? `\u2068${shown}\u2069` : shown;
}

const TAIL_LETTERS = 8;
const letters = new Intl.Segmenter();

function tailOf(shown: string): string {
  const all = Array.from(letters.segment(shown.slice(-80)), (letter) => letter.segment);
  return all.slice(-TAIL_LETTERS).join("");
}

// The element holds the whole text, for screen readers, searching and copying. CSS cuts it, and
// draws `data-tail` behind the cut.
const cutter = new ResizeObserver((entries) => {
  const tails = entries.map(({ target }) => {
    const isCut = (target.firstElementChild?.scrollWidth ?? 0) > target.clientWidth + 1;
    return { name: target as HTMLElement, tail: isCut ? tailOf(target.textContent) : "" };
  });
  requestAnimationFrame(() => {
    for (const { name, tail } of tails) {
      name.dataset.tail = tail;
      name.title = tail && name.textContent;
    }
  });
});

interface NameProps {
  text: string;
  /** Shows all of it on several lines. Else it is shortened in the middle to fit one. */
  wrap?: boolean;
  mono?: boolean;
}

export function Name({ text, wrap, mono }: NameProps) {
  const ref = useRef<HTMLElement>(null);
  useEffect(() => {
    const name = ref.current;
    if (!name || wrap || text.length <= 2 * TAIL_LETTERS) return;
    cutter.observe(name);
    return () => cutter.unobserve(name);
  }, [text, wrap]);
  const pieces = piecesOf(text).map((piece, at) =>
    at % 2 === 0 ? piece : <span class="name-mark">{piece}</span>,
  );
  return (
    <bdi key={text} ref={ref} class={classes(wrap ? "name-whole" : "name", mono && "mono")}>
      <span>{pieces}</span>
    </bdi>
  );
}
