// "Try it": what the policy in the editor would decide about one request. Nothing is stored.
import { useId, useState } from "preact/hooks";

import { type CallAnswer, call } from "../api";
import { t } from "../texts";
import {
  Button,
  Disclosure,
  ErrorBox,
  Field,
  Input,
  type InputProps,
  Notice,
  type Tone,
  sentenceOf,
  useAction,
} from "../ui";
import type { Policy, Review } from "./policy_words";

export type KnownAction = CallAnswer<"policy-actions">["actions"][number];
type Verdict = CallAnswer<"explain-policy">;

interface TrialProps extends Policy {
  user?: string;
  review: Review | undefined;
  actions: readonly KnownAction[];
  /** Gets the line of the statement that decides, or 0. */
  onDecided: (line: number) => void;
}

function lookOf({ verdict }: Verdict): [Tone, string] {
  if (verdict === "allowed") return ["ok", t.owner.allowed];
  return verdict === "denied" ? ["danger", t.owner.denied] : ["neutral", t.owner.undecided];
}

function Outcome({ verdict, isOfKey }: { verdict: Verdict; isOfKey: boolean }) {
  const [tone, title] = lookOf(verdict);
  return (
    <Notice tone={tone} title={title}>
      <p>{sentenceOf(verdict.why)}</p>
      {verdict.line > 0 && <p>{t.owner.decidedBy(verdict.line)}</p>}
      {verdict.is_partial && <p>{t.owner.partialVerdict}</p>}
      {isOfKey && verdict.verdict === "allowed" && <p>{t.owner.keyVerdict}</p>}
    </Notice>
  );
}

export function PolicyTrial({ kind, document, review, actions, onDecided, ...given }: TrialProps) {
  const listId = useId();
  const [typed, setTyped] = useState({
    user: given.user ?? "",
    action: "s3:GetObject",
    bucket: given.bucket ?? "",
    key: "",
    resource: "",
  });
  const [facts, setFacts] = useState(new Map<string, string>());
  const [answered, setAnswered] = useState<{ question: string; verdict: Verdict } | undefined>(
    undefined,
  );

  const isOfBucket = kind === "bucket";
  const action = typed.action.trim();
  const on = actions.find((one) => one.name.toLowerCase() === action.toLowerCase())?.on ?? "object";
  const takesResource = !isOfBucket && on === "other";
  const keys = [
    ...new Set(review?.statements.flatMap((one) => one.conditions.map(({ key }) => key))),
  ];
  const request = {
    kind: isOfBucket ? kind : "identity",
    document,
    action,
    user: typed.user.trim(),
    ...(takesResource
      ? { resource: typed.resource.trim() }
      : { bucket: typed.bucket.trim(), key: on === "object" ? typed.key : "" }),
    context: Object.fromEntries([...facts].filter(([key, value]) => value && keys.includes(key))),
  };
  const question = JSON.stringify(request);
  const trial = useAction(async () => {
    onDecided(0);
    setAnswered(undefined);
    const verdict = await call("explain-policy", request);
    setAnswered({ question, verdict });
    onDecided(verdict.line);
  });

  // These fields belong to no form: Enter must not save the policy.
  const apart: Partial<InputProps> = {
    form: "",
    onKeyDown: (event) => event.key === "Enter" && trial.run(),
  };
  const input = (name: keyof typeof typed, more?: Partial<InputProps>) => (
    <Input
      {...apart}
      {...more}
      value={typed[name]}
      onChange={(text) => setTyped({ ...typed, [name]: text })}
    />
  );
  return (
    <Disclosure title={t.owner.tryIt}>
      <div class="owner-fields">
        {(isOfBucket || document.includes("${")) && (
          <Field label={t.owner.who} hint={isOfBucket ? t.owner.whoHint : undefined}>
            {input("user")}
          </Field>
        )}
        <Field label={t.owner.action}>{input("action", { list: listId })}</Field>
        {!isOfBucket && !takesResource && <Field label={t.owner.bucket}>{input("bucket")}</Field>}
        {on === "object" && (
          <Field label={t.owner.file} hint={t.owner.fileHint}>
            {input("key")}
          </Field>
        )}
        {takesResource && (
          <Field optional label={t.owner.resource}>
            {input("resource")}
          </Field>
        )}
        {keys.map((key) => (
          <Field key={key} optional label={key}>
            <Input
              {...apart}
              value={facts.get(key) ?? ""}
              onChange={(value) => setFacts(new Map(facts).set(key, value))}
            />
          </Field>
        ))}
      </div>
      <datalist id={listId}>
        {actions.map((one) => (!isOfBucket || one.on !== "other") && <option value={one.name} />)}
      </datalist>
      <div>
        <Button icon="play" busy={trial.busy} onClick={() => trial.run()}>
          {t.owner.tryRequest}
        </Button>
      </div>
      <ErrorBox error={trial.error} />
      <div role="status" aria-label={t.owner.verdict}>
        {answered?.question === question && (
          <Outcome verdict={answered.verdict} isOfKey={kind === "key"} />
        )}
      </div>
    </Disclosure>
  );
}
