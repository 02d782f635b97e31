// How often a bucket expects a write.
import { count } from "../grammar";

export const expectedWrite = {
  expectedWrite: "Expected write",
  expectedWriteEvery: (amount: number, unit: string) => `Every ${count(amount, unit, `${unit}s`)}`,
  expectedWriteHint: "Leave some margin: 26 hours for a daily backup. Empty: no write is expected.",
  expectedWriteMeans:
    "If no file arrives for longer than this, Hamster raises an alarm. So you hear of a backup that has stopped.",
  longestSilence: "Longest time without a write",
  noLastWrite: "No write has been recorded.",
  silenceUnit: "Unit",
  silenceUnits: { day: "days", hour: "hours", minute: "minutes", second: "seconds" },
};
