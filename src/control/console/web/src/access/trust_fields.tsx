// Who may take a role, and for how long: as fields, and in words.
import { useState } from "preact/hooks";

import { iamList } from "../api";
import { PolicyEditor, formatPolicy } from "../owner";
import { t } from "../texts";
import { Field, Input, Notice, Select, TextArea, formatDuration, visible } from "../ui";
import { WHOLE_PAGES } from "./entities";
import { someOf } from "./listing";
import { type Options, Picker } from "./picker";
import { type Provider, arnOfProvider, bareName } from "./role_store";
import { AUDIENCES, type Trust, documentOf, linesOf } from "./trust";

const KINDS = ["provider", "users", "text"] as const;
const SESSIONS_S = [1, 2, 4, 8, 12].map((hours) => 3600 * hours);
export const WORKING_DAY_S = 8 * 3600;

export function trustInWords({ kind, provider, who, claim, values, users }: Trust): string {
  if (kind === "text") return t.access.ownTrust;
  if (kind === "users")
    return t.access.trustsUsers(someOf(users.map((arn) => arn.slice(arn.lastIndexOf("/") + 1))));
  const name = visible(bareName(provider));
  if (who === "everybody") return t.access.trustsAll(name);
  return t.access.trustsClaim(
    name,
    visible(who === "claim" ? claim : who),
    someOf(linesOf(values)),
  );
}

export function isTrustComplete({ kind, users, provider }: Trust): boolean {
  return kind === "text" || (kind === "users" ? users.length > 0 : provider !== "");
}

interface TrustProps {
  value: Trust;
  onChange: (trust: Trust) => void;
}

/** IAM opens no role to everybody, so that is offered only for one that `wasOpen`. */
export function PeopleFields({ value, onChange, wasOpen }: TrustProps & { wasOpen?: boolean }) {
  const { who, claim, values } = value;
  const offered = AUDIENCES.filter((one) => one !== "everybody" || wasOpen);
  return (
    <>
      <Field label={t.access.whichPeople}>
        <Select
          value={who}
          options={offered.map((one) => ({ value: one, label: t.access.audiences[one] }))}
          onChange={(next) => onChange({ ...value, who: next })}
        />
      </Field>
      {who === "claim" && (
        <Field label={t.access.claim} hint={t.access.claimHint}>
          <Input
            required
            mono
            value={claim}
            onChange={(next) => onChange({ ...value, claim: next.trim() })}
          />
        </Field>
      )}
      {who === "everybody" ? (
        <Notice tone="warning">{t.access.everybodyWarning}</Notice>
      ) : (
        <Field
          label={t.access.claimValues[who].label}
          hint={t.access.claimValues[who].hint}
          error={values !== "" && linesOf(values).length === 0 && t.access.noValue}
        >
          <TextArea
            required
            rows={2}
            dir="auto"
            value={values}
            onChange={(next) => onChange({ ...value, values: next })}
          />
        </Field>
      )}
    </>
  );
}

const userArns: Options = async (signal) =>
  (await iamList("ListUsers", "Users", WHOLE_PAGES, signal)).map((one) => ({
    value: one.text("Arn"),
    name: one.text("UserName"),
  }));

export function TrustFields({
  value,
  onChange,
  providers,
}: TrustProps & { providers: readonly Provider[] }) {
  const { kind } = value;
  const [wasOpen] = useState(value.who === "everybody");
  const arns = [
    ...new Set([
      ...providers.map(({ arn }) => arn),
      ...(value.provider ? [arnOfProvider(value.provider)] : []),
    ]),
  ];
  const choose = (next: Trust["kind"]) => {
    const text =
      next === "text" && isTrustComplete(value) ? formatPolicy(documentOf(value)) : value.text;
    onChange({ ...value, kind: next, text, provider: value.provider || (arns[0] ?? "") });
  };
  const options = KINDS.map((one) => ({
    value: one,
    label: t.access.trusts[one],
    disabled: one === "provider" && arns.length === 0,
  }));
  return (
    <>
      <Field label={t.access.whoMayTake}>
        <Select value={kind} options={options} onChange={choose} />
      </Field>
      {kind === "provider" && (
        <>
          <Field label={t.access.provider}>
            <Select
              value={arnOfProvider(value.provider)}
              options={arns.map((arn) => ({ value: arn, label: bareName(arn) }))}
              onChange={(provider) => onChange({ ...value, provider })}
            />
          </Field>
          <PeopleFields value={value} onChange={onChange} wasOpen={wasOpen} />
        </>
      )}
      {kind === "users" && (
        <Picker
          label={t.access.parts.users}
          options={userArns}
          chosen={value.users}
          onChange={(users) => onChange({ ...value, users })}
        />
      )}
      {kind === "text" && (
        <PolicyEditor
          kind="trust"
          label={t.access.trustPolicy}
          value={value.text}
          onChange={(text) => onChange({ ...value, text })}
        />
      )}
    </>
  );
}

export function SessionField({
  value,
  onChange,
}: {
  value: number;
  onChange: (seconds: number) => void;
}) {
  const all = [...new Set([...SESSIONS_S, value])].sort((a, b) => a - b);
  return (
    <Field label={t.access.longestSession} hint={t.access.sessionHint}>
      <Select
        value={String(value)}
        options={all.map((one) => ({ value: String(one), label: formatDuration(one) }))}
        onChange={(next) => onChange(Number(next))}
      />
    </Field>
  );
}
