// The fields for a key pair that an application has already.
import { t } from "../texts";
import { Checkbox, Field, Input, PasswordInput } from "../ui";
import type { KeyPair } from "./tools";

interface ChosenPairProps {
  /** Undefined: the server makes a random pair. */
  value: KeyPair | undefined;
  onChange: (pair: KeyPair | undefined) => void;
}

export function ChosenPairFields({ value, onChange }: ChosenPairProps) {
  return (
    <>
      <Checkbox
        label={t.access.chosenPair}
        hint={t.access.chosenPairHint}
        checked={value !== undefined}
        onChange={(isOn) =>
          onChange(isOn ? { access_key_id: "", secret_access_key: "" } : undefined)
        }
      />
      {value && (
        <div class="grid">
          <Field label={t.access.accessKey}>
            <Input
              required
              mono
              value={value.access_key_id}
              onChange={(access_key_id) => onChange({ ...value, access_key_id })}
            />
          </Field>
          <Field label={t.access.secretKey}>
            <PasswordInput
              required
              value={value.secret_access_key}
              onChange={(secret_access_key) => onChange({ ...value, secret_access_key })}
            />
          </Field>
        </div>
      )}
    </>
  );
}

/** What is pasted often has a space at its end. */
export function trimmed(pair: KeyPair | undefined): KeyPair | undefined {
  return (
    pair && {
      access_key_id: pair.access_key_id.trim(),
      secret_access_key: pair.secret_access_key.trim(),
    }
  );
}
