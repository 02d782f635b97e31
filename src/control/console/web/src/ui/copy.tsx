// Text that the user takes elsewhere: commands, settings, links, secrets.
import { useEffect, useState } from "preact/hooks";

import { t } from "../texts";
import { Button, type ButtonLook } from "./button";

/** The older way, and the only one over plain HTTP. */
function copyByCommand(text: string): boolean {
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  // eslint-disable-next-line @typescript-eslint/no-deprecated -- see above
  const isDone = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return isDone;
}

/** Whether it has worked. Browsers allow it only soon after a click or a key. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copyByCommand(text);
  }
}

/** Without children it shows only its icon; `label` then says what it copies. */
export function CopyButton({ text, ...look }: ButtonLook & { text: string }) {
  const [outcome, setOutcome] = useState<{ isDone: boolean } | undefined>(undefined);
  useEffect(() => {
    if (!outcome?.isDone) return;
    const timer = setTimeout(() => setOutcome(undefined), 2000);
    return () => clearTimeout(timer);
  }, [outcome]);
  return (
    <span class="copy">
      <Button
        small={look.children === undefined}
        label={look.children === undefined ? t.ui.copy : undefined}
        {...look}
        icon={outcome?.isDone ? "check" : "copy"}
        onClick={() => void copyText(text).then((isDone) => setOutcome({ isDone }))}
      />
      <span aria-live="polite" class={outcome?.isDone === false ? "field-error" : "for-readers"}>
        {outcome && (outcome.isDone ? t.ui.copied : t.ui.notCopied)}
      </span>
    </span>
  );
}

interface CodeProps {
  text: string;
  /** What it is: "Command". It names the block and its button. */
  label: string;
  /** Shows the label above the block. */
  titled?: boolean;
  /** On the screen in place of `text`, for example with a secret hidden. */
  shown?: string;
}

/** Long lines wrap; what is copied is exact. */
export function Code({ text, label, titled, shown = text }: CodeProps) {
  return (
    <div class="field" role="group" aria-label={label}>
      {titled && <div class="field-label">{label}</div>}
      <div class="code">
        <pre dir="ltr">{shown}</pre>
        <CopyButton text={text} label={t.ui.copyThis(label)} />
      </div>
    </div>
  );
}

interface SecretProps extends Pick<CodeProps, "text" | "label"> {
  /** For a parent that shows the secret elsewhere, too. Give both or neither. */
  isShown?: boolean;
  onShow?: (isShown: boolean) => void;
}

/** A secret that the server tells only once. */
export function Secret(props: SecretProps) {
  const [isShownHere, showHere] = useState(false);
  const { text, label, isShown = isShownHere, onShow = showHere } = props;
  return (
    <div class="field" role="group" aria-label={label}>
      <div class="field-label">{label}</div>
      <div class="code">
        <pre dir="ltr">{isShown ? text : <span aria-hidden="true">{"•".repeat(24)}</span>}</pre>
        <Button small kind="quiet" onClick={() => onShow(!isShown)}>
          {isShown ? t.ui.hide : t.ui.show}
        </Button>
        <CopyButton text={text} label={t.ui.copyThis(label)} />
      </div>
      <strong class="small toned tone-warning">{t.ui.shownOnce}</strong>
    </div>
  );
}
