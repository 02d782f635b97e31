// Controls that are made of several: a size with its unit, and a list of names with values.
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { t } from "../texts";
import { Button } from "./button";
import { Input, Select } from "./fields";
import { BYTE_UNITS } from "./format";

interface Size {
  amount: string;
  unit: string;
}

const UNITS = BYTE_UNITS.slice(0, -1);

function bytesOf({ amount, unit }: Size): number | undefined {
  return amount === "" ? undefined : Math.round(Number(amount) * 1024 ** UNITS.indexOf(unit));
}

/** In the largest unit that keeps it exact and short. */
function sizeOf(bytes: number | undefined, usualUnit: string): Size {
  if (!bytes) return { amount: bytes === 0 ? "0" : "", unit: usualUnit };
  const power = UNITS.findLastIndex(
    (_, at) => bytes >= 1024 ** at && (4 * bytes) % 1024 ** at === 0,
  );
  return { amount: String(bytes / 1024 ** power), unit: UNITS[power] ?? "B" };
}

interface SizeInputProps {
  /** Bytes; undefined while it is empty. */
  value: number | undefined;
  onChange: (bytes: number | undefined) => void;
  required?: boolean;
  /** While it is empty. */
  usualUnit?: string;
}

/** Put it into a `Field`. */
export function SizeInput({ value, onChange, required, usualUnit = "GiB" }: SizeInputProps) {
  const [typed, setTyped] = useState(() => sizeOf(value, usualUnit));
  const size = bytesOf(typed) === value ? typed : sizeOf(value, usualUnit);
  const change = (next: Size) => {
    setTyped(next);
    onChange(bytesOf(next));
  };
  return (
    <div class="size-input">
      <Input
        type="number"
        min={0}
        step="any"
        required={required}
        value={size.amount}
        onChange={(amount) => change({ ...size, amount })}
      />
      <Select
        label={t.ui.unit}
        value={size.unit}
        options={UNITS.map((unit) => ({ value: unit, label: unit }))}
        onChange={(unit) => change({ ...size, unit })}
      />
    </div>
  );
}

export interface Pair {
  key: string;
  value: string;
}

interface PairsEditorProps {
  label: string;
  value: readonly Pair[];
  onChange: (pairs: Pair[]) => void;
  /** The text of the button: "Add a tag". */
  add: string;
  most?: number;
}

/** Its form cannot be sent while a name is empty or there twice. */
export function PairsEditor(props: PairsEditorProps) {
  const { label, value: pairs, onChange, add, most = Infinity } = props;
  const ref = useRef<HTMLFieldSetElement>(null);
  const focusNext = useRef<string | undefined>(undefined);
  useLayoutEffect(() => {
    const all = (selector: string) => [
      ...(ref.current?.querySelectorAll<HTMLInputElement>(selector) ?? []),
    ];
    all(".pair-name").forEach((input, at) => {
      const isSecond = pairs.findIndex((pair) => pair.key === input.value) < at;
      input.setCustomValidity(isSecond ? t.ui.nameTwice : "");
    });
    if (focusNext.current) all(focusNext.current).at(-1)?.focus();
    focusNext.current = undefined;
  }, [pairs]);

  const change = (at: number, part: Partial<Pair>) =>
    onChange(pairs.map((pair, index) => (index === at ? { ...pair, ...part } : pair)));
  const remove = (at: number) => {
    focusNext.current = "button";
    onChange(pairs.filter((_, index) => index !== at));
  };
  const append = () => {
    focusNext.current = ".pair-name";
    onChange([...pairs, { key: "", value: "" }]);
  };
  return (
    <fieldset ref={ref} class="field">
      <legend>{label}</legend>
      {pairs.map((pair, at) => (
        <div class="pair">
          <Input
            required
            class="pair-name"
            dir="auto"
            label={t.ui.pairName(at + 1)}
            placeholder={t.ui.name}
            value={pair.key}
            onChange={(key) => change(at, { key })}
          />
          <Input
            dir="auto"
            label={t.ui.pairValue(at + 1)}
            placeholder={t.ui.value}
            value={pair.value}
            onChange={(value) => change(at, { value })}
          />
          <Button icon="close" label={t.ui.removePair(at + 1)} onClick={() => remove(at)} />
        </div>
      ))}
      <div>
        <Button small icon="plus" disabled={pairs.length >= most} onClick={append}>
          {add}
        </Button>
      </div>
    </fieldset>
  );
}
