// The only script of the manual's pages. It finds the sections that have all words of a question.
import "../ui/tokens.css";
import "../ui/base.css";
import "./manual.css";

import { t } from "../texts";

interface Section {
  url: string;
  page: string;
  heading: string;
  text: string;
}

const MOST_SHOWN = 30;
const LETTERS_AROUND = 90;

const here = (document.currentScript as HTMLScriptElement).src;
let sections: Promise<Section[]> | undefined;

function element(tag: string, ...children: (Node | string)[]): HTMLElement {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/** 0 if a word is missing. A word counts most in a heading. */
function weight({ page, heading, text }: Section, words: string[]): number {
  const places = [text, page, heading].map((place) => place.toLowerCase());
  const ranks = words.map((word) => places.findLastIndex((place) => place.includes(word)) + 1);
  return ranks.reduce((product, rank) => product * rank, 1);
}

/** The passages around the first place of each word, or the start of a text that has none. */
function excerpt(text: string, words: string[]): string {
  const found = words
    .map((word) => ({ at: text.toLowerCase().indexOf(word), length: word.length }))
    .filter(({ at }) => at >= 0)
    .sort((a, b) => a.at - b.at);
  if (found.length === 0) return `${text.slice(0, 2 * LETTERS_AROUND)}…`;
  const around = Math.ceil(LETTERS_AROUND / found.length);
  let shown = "";
  let end = 0;
  for (const { at, length } of found) {
    const start = text.lastIndexOf(" ", at - around) + 1;
    if (start > end) shown += " … ";
    const from = Math.max(start, end);
    const space = text.indexOf(" ", at + length + around);
    end = Math.max(end, space < 0 ? text.length : space);
    shown += text.slice(from, end);
  }
  return end < text.length ? `${shown} …` : shown;
}

function hit({ url, page, heading, text }: Section, words: string[]): HTMLElement {
  const link = element("a", page === heading ? page : `${page} › ${heading}`);
  link.setAttribute("href", new URL(url, here).href);
  return element("p", link, element("br"), excerpt(text, words));
}

async function find(question: string): Promise<HTMLElement[]> {
  // Words in quotes must stand together.
  const pieces = question.toLowerCase().match(/["“„][^"“”]*["“”]?|[^\s"“”„]+/g) ?? [];
  const words = pieces.map((piece) => piece.replace(/["“”„]/g, "").trim()).filter(Boolean);
  if (words.length === 0) return [];
  try {
    // eslint-disable-next-line no-restricted-globals -- the manual has no session
    sections ??= fetch(new URL("sections.json", here)).then(
      (answer) => answer.json() as Promise<Section[]>,
    );
    const hits = (await sections)
      .map((section) => ({ section, weight: weight(section, words) }))
      .filter((one) => one.weight > 0)
      .sort((a, b) => b.weight - a.weight)
      .slice(0, MOST_SHOWN)
      .map(({ section }) => hit(section, words));
    return [element("h1", hits.length > 0 ? t.manual.found : t.manual.notFound), ...hits];
  } catch {
    sections = undefined;
    return [element("h1", t.manual.notSearched)];
  }
}

function show(hits: HTMLElement[]): void {
  document.getElementById("found")?.replaceChildren(...hits);
}

addEventListener("input", ({ target }) => {
  const field = target as HTMLInputElement;
  const question = field.value;
  void find(question).then((hits) => {
    if (field.value !== question) return;
    show(hits);
    scrollTo(0, 0);
  });
});
// A hit may be on this very page.
addEventListener("click", ({ target, ctrlKey, metaKey }) => {
  if (target instanceof HTMLAnchorElement && !ctrlKey && !metaKey) show([]);
});
