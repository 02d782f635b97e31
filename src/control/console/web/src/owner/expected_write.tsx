// When a bucket was last written to, and after how long a time without a write that is an alarm.
import { NobodyIsToldHere } from "../alerts";
import { admin, may } from "../api";
import { t } from "../texts";
import { Badge, Facts, Field, Select, When, basedOn, openForm, toast } from "../ui";
import { NumberInput } from "./number_input";
import { ChangeButton, OnOff, type Scope, StoredSetting, useStored } from "./scope";

const UNITS = ["day", "hour", "minute", "second"] as const;
const SECONDS_OF = { day: 86_400, hour: 3600, minute: 60, second: 1 };
const MOST_SECONDS = 366 * SECONDS_OF.day;

/** In the largest unit that does not round it. Without an interval, in hours. */
function intervalOf(seconds: number) {
  const exact = UNITS.find((one) => seconds > 0 && seconds % SECONDS_OF[one] === 0);
  const unit = exact ?? "hour";
  return { amount: exact ? seconds / SECONDS_OF[unit] : undefined, unit };
}

async function readWrites(bucket: string, signal?: AbortSignal) {
  const [row] = (await admin("POST /v1/buckets", { bucket }, signal)).buckets;
  return {
    last: row?.last_write,
    seconds: row?.expected_write_seconds ?? 0,
    isOverdue: !!row?.is_write_overdue,
  };
}

function askInterval({ bucket, changed }: Scope, seen: number): void {
  const units = UNITS.map((value) => ({ value, label: t.owner.silenceUnits[value] }));
  openForm({
    title: t.owner.expectedWrite,
    description: t.owner.expectedWriteMeans,
    submit: t.owner.save,
    initial: intervalOf(seen),
    edits: true,
    basis: basedOn({ seen, read: async () => (await readWrites(bucket)).seconds }),
    fields: ({ values, field }) => (
      <>
        <Field optional label={t.owner.longestSilence} hint={t.owner.expectedWriteHint}>
          <NumberInput max={MOST_SECONDS / SECONDS_OF[values.unit]} {...field("amount")} />
        </Field>
        <Field label={t.owner.silenceUnit}>
          <Select options={units} {...field("unit")} />
        </Field>
      </>
    ),
    onSubmit: async ({ amount = 0, unit }) => {
      await admin("POST /v1/buckets/expect", { bucket, every_seconds: amount * SECONDS_OF[unit] });
      changed();
      toast(t.owner.saved(t.owner.expectedWrite));
    },
  });
}

export function ExpectedWriteSetting({ scope }: { scope: Scope }) {
  const load = useStored(scope, readWrites);
  return (
    <StoredSetting title={t.owner.expectedWrite} load={load}>
      {({ last, seconds, isOverdue }) => {
        const { amount, unit } = intervalOf(seconds);
        return {
          state:
            amount === undefined ? (
              <OnOff isOn={false} />
            ) : (
              <>
                <Badge tone="ok">{t.owner.expectedWriteEvery(amount, unit)}</Badge>
                {isOverdue && <Badge tone="warning">{t.browse.writeOverdue}</Badge>}
              </>
            ),
          explanation: t.owner.expectedWriteMeans,
          control: may("admin:SetExpectedWrite") && (
            <ChangeButton
              what={t.owner.expectedWrite}
              onClick={() => askInterval(scope, seconds)}
            />
          ),
          children: (
            <>
              <Facts
                facts={[[t.browse.lastWrite, last ? <When time={last} /> : t.owner.noLastWrite]]}
              />
              {amount !== undefined && <NobodyIsToldHere />}
            </>
          ),
        };
      }}
    </StoredSetting>
  );
}
