// The server's sentences, commands for a node, and pages of the manual.
import { shellWord } from "../access/tools";
import { manualUrl } from "../manual/pages";
import { Store } from "../store";
import { t } from "../texts";
import { Code, CopyButton, visible } from "../ui";

/** Of the installed service. */
export const DATA_DIR = "/var/lib/hamster";
/** Of the node that serves the page, if the last status tells it. */
export const ownDataDir = new Store<string | undefined>(undefined);

/** A terminal would obey a control character in a pasted key, so such a word is spelled in bytes. */
function spelled(word: string): string {
  const bytes = Array.from(new TextEncoder().encode(word), (byte) => {
    const letter = String.fromCharCode(byte);
    return /[\w./ -]/.test(letter) ? letter : `\\x${byte.toString(16).padStart(2, "0")}`;
  });
  return `$'${bytes.join("")}'`;
}

export function commandLine(words: readonly string[]): string {
  const isUnseen = (word: string) => /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(word);
  return words.map((word) => (isUnseen(word) ? spelled(word) : shellWord(word))).join(" ");
}

/** A text in which commands stand between backticks. Those of Hamster can be copied. */
export function Prose({ text }: { text: string }) {
  const pieces = visible(text).split(/`([^`]+)`/);
  return pieces.map((piece, at) =>
    at % 2 === 0 ? (
      piece
    ) : (
      <>
        <code>{piece}</code>
        {piece.startsWith("hamster ") && (
          <CopyButton class="operator-copy" text={piece} label={t.ui.copyThis(piece)} />
        )}
      </>
    ),
  );
}

/** What only a shell on a node may do. `words` follow "hamster". */
export function NodeCommand(props: { label: string; words: readonly string[]; dir?: string }) {
  const { label, words, dir = ownDataDir.get() ?? DATA_DIR } = props;
  return <Code titled label={label} text={commandLine(["hamster", ...words, "-data-dir", dir])} />;
}

/** It opens beside the console, so that what was typed stays. */
export function Manual({ page }: { page: string }) {
  return (
    <p class="small operator-manual">
      <a href={manualUrl(page)} target="_blank">
        {t.manual.more}
      </a>
    </p>
  );
}
