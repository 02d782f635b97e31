// A field for a whole number.
import { Input } from "../ui";

interface NumberInputProps {
  /** Undefined while it is empty. */
  value: number | undefined;
  onChange: (value: number | undefined) => void;
  min?: number;
  max?: number;
  required?: boolean;
}

export function NumberInput({
  value,
  onChange,
  min = 1,
  max = 2 ** 31 - 1,
  required,
}: NumberInputProps) {
  return (
    <Input
      type="number"
      class="owner-number"
      {...{ min, max, required }}
      value={String(value ?? "")}
      onChange={(text) => onChange(text === "" ? undefined : Number(text))}
    />
  );
}
