// Controls that choose: yes or no, or one of a few.
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";

import { classes } from "./classes";

interface ToggleProps {
  label: ComponentChildren;
  hint?: ComponentChildren;
  checked: boolean;
  onChange: (checked: boolean) => void;
  disabled?: boolean;
  required?: boolean;
  /** Only screen readers get the label, because a text beside it says the same. */
  hideLabel?: boolean;
}

function Toggle(props: ToggleProps & { role?: "switch"; group?: string }) {
  const { label, hint, onChange, hideLabel, group, checked, disabled, required, role } = props;
  const id = useId();
  const input = {
    name: group,
    checked,
    disabled,
    required,
    "aria-labelledby": id,
    "aria-describedby": hint ? `${id}-hint` : undefined,
    onChange: (event: Event) => {
      const element = event.currentTarget as HTMLInputElement;
      const wanted = element.checked;
      // It shows what is so, not what was clicked: the change may be refused.
      if (group === undefined) element.checked = checked;
      onChange(wanted);
    },
  };
  return (
    <label class={classes("choice", group !== undefined && "choice-card")}>
      {group === undefined ? (
        <input type="checkbox" role={role} {...input} />
      ) : (
        <input type="radio" {...input} />
      )}
      <span class={hideLabel ? "for-readers" : "choice-text"}>
        <span id={id}>{label}</span>
        {hint && (
          <span id={`${id}-hint`} class="muted small">
            {hint}
          </span>
        )}
      </span>
    </label>
  );
}

/** For a choice that counts when a form is sent. */
export function Checkbox(props: ToggleProps) {
  return <Toggle {...props} />;
}

/** For a choice that counts at once. */
export function Switch(props: ToggleProps) {
  return <Toggle {...props} role="switch" />;
}

interface RadioCardsProps<Value extends string> {
  label: string;
  value: Value;
  onChange: (value: Value) => void;
  options: readonly { value: Value; label: string; hint?: ComponentChildren; disabled?: boolean }[];
}

export function RadioCards<Value extends string>(props: RadioCardsProps<Value>) {
  const group = useId();
  return (
    <fieldset class="field">
      <legend>{props.label}</legend>
      {props.options.map(({ value, ...option }) => (
        <Toggle
          key={value}
          {...option}
          group={group}
          checked={value === props.value}
          onChange={() => props.onChange(value)}
        />
      ))}
    </fieldset>
  );
}
