// The editor for policies of every kind. The server checks what is typed; only an answer about the
// present text can keep the form around the editor from being sent.
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";

import { call } from "../api";
import { t } from "../texts";
import { Button, ErrorBox, Icon, Menu, type Tone, sentenceOf, useDebounced, useLoad } from "../ui";
import { CodeArea, goToLine, typeInto } from "./code_area";
import { templatesFor } from "./policy_templates";
import { type PolicyKind, formatPolicy, withStatements } from "./policy_text";
import { type KnownAction, PolicyTrial } from "./policy_trial";
import { type Review, Sentences } from "./policy_words";

const MOST_SUGGESTIONS = 6;
const BEGUN_ACTION = /"(?:Not)?Action"\s*:\s*(?:\[(?:\s*"[^"]*"\s*,)*\s*)?"([\w:]+)$/;

/** The actions that fit what is typed before the caret, and the text that they would replace. */
function suggestionsAt(text: string, caret: number, actions: readonly KnownAction[]) {
  const begun = BEGUN_ACTION.exec(text.slice(0, caret))?.[1]?.toLowerCase() ?? "";
  const [rest = "", quote] = /^[\w:*]*(")?/.exec(text.slice(caret)) ?? [];
  const names = actions
    .map(({ name }) => name)
    .filter((name) => name.toLowerCase().includes(begun));
  const word = begun + (quote ? rest.slice(0, -1) : rest).toLowerCase();
  const isDone = begun === "" || names.some((name) => name.toLowerCase() === word);
  return {
    names: isDone ? [] : names.sort((a, b) => a.length - b.length).slice(0, MOST_SUGGESTIONS),
    from: caret - begun.length,
    to: caret + rest.length,
  };
}

interface Finding {
  tone: Tone;
  message: string;
  line: number;
  column?: number;
}

function findingsOf(review: Review | undefined): Finding[] {
  const warnings = review?.warnings.map((one): Finding => ({ tone: "warning", ...one })) ?? [];
  return review?.problem ? [...warnings, { tone: "danger", ...review.problem }] : warnings;
}

interface PolicyEditorProps {
  kind: PolicyKind;
  value: string;
  onChange: (text: string) => void;
  label?: string;
  /** The kind "bucket" needs it; the others use it in templates. */
  bucket?: string;
  /** Who "Try it" asks about at first. */
  user?: string;
}

export function PolicyEditor({ kind, value, onChange, label, bucket, user }: PolicyEditorProps) {
  const id = useId();
  const area = useRef<HTMLTextAreaElement>(null);
  const [caret, setCaret] = useState(0);
  const [decided, setDecided] = useState({ text: "", line: 0 });
  // The last answer stays in view while the next is on its way.
  const latest = useRef(value);
  latest.current = value;
  const check = useLoad(
    async (signal) => {
      const document = latest.current;
      if (document.trim() === "") return undefined;
      return { document, review: await call("check-policy", { kind, bucket, document }, signal) };
    },
    [kind, bucket],
    { refresh: useDebounced(value) },
  );
  const known = useLoad((signal) => call("policy-actions", {}, signal), []);

  const review = check.data?.review;
  const isCurrent = check.data?.document === value;
  const problem = isCurrent ? review?.problem?.message : undefined;
  useLayoutEffect(() => area.current?.setCustomValidity(problem ?? ""), [problem]);

  const findings = findingsOf(review);
  const marks = new Map(findings.map(({ line, tone }) => [line, tone]));
  if (decided.text === value) marks.set(decided.line, "info");
  const actions = known.data?.actions ?? [];
  const service = { bucket: "s3:", trust: "sts:", identity: "", key: "" }[kind];
  const { names, from, to } = suggestionsAt(
    value,
    caret,
    actions.filter(({ name }) => name.startsWith(service)),
  );
  const takesMore = withStatements(value, []) !== undefined;
  const templates = templatesFor(kind, bucket).map((template) => ({
    label: template.label,
    onSelect: () => onChange(withStatements(value, template.statements) ?? value),
  }));

  return (
    <div class="stack">
      <div class="field">
        <div class="row">
          <label class="grow" for={id}>
            {label ?? t.owner.policy}
          </label>
          {takesMore && (
            <Menu small items={templates}>
              {t.owner.addTemplate}
            </Menu>
          )}
          <Button small onClick={() => onChange(formatPolicy(value))}>
            {t.owner.format}
          </Button>
        </div>
        <CodeArea
          area={area}
          id={id}
          describedBy={`${id}-findings`}
          placeholder={t.owner.policyPlaceholder}
          value={value}
          isInvalid={problem !== undefined}
          marks={marks}
          onChange={onChange}
          onCaret={setCaret}
        />
        {names.length > 0 && (
          <div class="row" role="group" aria-label={t.owner.suggestions}>
            {names.map((name) => (
              <Button
                key={name}
                small
                class="mono"
                onClick={() => area.current && typeInto(area.current, `${name}"`, from, to)}
              >
                {name}
              </Button>
            ))}
          </div>
        )}
        <div
          id={`${id}-findings`}
          class="stack tight small"
          role="status"
          aria-label={t.owner.findings}
          aria-busy={check.loading}
        >
          {review?.ok && (
            <div class="owner-item toned tone-ok">
              <Icon name="check" />
              {t.owner.policyValid}
            </div>
          )}
          {findings.map(({ tone, message, line, column }) => (
            <div class={`owner-item toned tone-${tone}`}>
              <Icon name={tone === "danger" ? "error" : "warning"} />
              <span class="grow">{sentenceOf(message)}</span>
              {line > 0 && (
                <Button
                  small
                  kind="quiet"
                  onClick={() => area.current && goToLine(area.current, line, column)}
                >
                  {t.owner.line(line)}
                </Button>
              )}
            </div>
          ))}
        </div>
      </div>
      <ErrorBox error={check.error} title={t.owner.notChecked} retry={check.reload} />
      {review && review.statements.length > 0 && <Sentences statements={review.statements} />}
      {kind !== "trust" && (
        <PolicyTrial
          {...{ kind, bucket, user, review, actions }}
          document={value}
          onDecided={(line) => setDecided({ text: value, line })}
        />
      )}
    </div>
  );
}
