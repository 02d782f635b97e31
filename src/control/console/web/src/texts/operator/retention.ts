// The retention report.
import { count } from "../grammar";

export const retention = {
  bypassed: (user: string, times: number) =>
    `${user} bypassed governance mode ${count(times, "time", "times")}`,
  bypassTimes: (first: string, last: string, action: string, version: string, key: string) =>
    `First at ${first}. The last time, at ${last}, ${action} ${version} of ${key}.`,
  chooseBucket: "Name a bucket",
  held: "The bucket is held.",
  isFree: "Free",
  isLocked: "Locked",
  legalHold: "Legal hold",
  legalHoldOff: "Legal hold is off",
  lock: "Lock",
  lockCounts: (locked: number, free: number) =>
    `${count(locked, "version is", "versions are")} locked; ${free} more had a lock.`,
  lockedLater: "The bucket got object lock later.",
  locks: "Locks",
  defaultIsCut: (limit: string) =>
    `New versions are locked for only ${limit}: max-retention cuts the default of this bucket`,
  neverBypassed: "Nobody has ever bypassed governance mode here.",
  noBypassRecorded: "No bypass of governance mode is recorded here.",
  noLocks: "No version has or had a lock",
  releaseBucket: "When the locks are set again, release the bucket in a shell on a node",
  released: (time: string) => `The operator released the bucket at ${time}.`,
  reportFailed: "The report could not be made",
  reportGoesOn: "The report is not complete yet. Who bypassed a lock is told at its end.",
  reportHint: "The report lists its versions that have or had a lock, and who got past one.",
  retainedUntil: (mode: string, time: string) => `${mode} until ${time}`,
  rollback: (time: string, to: string, source: string, node: string) =>
    `At ${time} the metadata went back to its state of ${to} (from a ${source} of node ${node}). Locks that were set in between may be missing.`,
  showReport: "Show report",
  since: (time: string) => `since ${time}`,
  wholeReport: "The whole report as CSV, in a shell on a node",
};
