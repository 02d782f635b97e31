// Backups, their repositories and their snapshots.
import { capitalized, count, versions } from "./grammar";

export const backups = {
  about:
    "Encrypted copies of the store. Adding, changing or restoring one needs a shell on a node.",
  none: "This store has no backup",
  noneHint:
    "To add one, run `hamster backup add usb -to /mnt/usb/hamster -password-file FILE` on a node.",
  noSuch: "There is no such backup",
  notListed: "The backups could not be listed",
  goTo: "Go to the backups",
  show: "Show the backup",
  lastGoodOf: (name: string) => `Last good backup: ${name}`,
  noneYet: "None yet",
  only: (buckets: string) => `Only ${buckets}`,
  allBut: (buckets: string) => `All but ${buckets}`,
  allBuckets: "All",

  running: "Running",
  completeRun: "The last run was complete",
  noRun: "No run yet",
  badRuns: {
    failed: "The last run failed",
    stopped: "The last run was stopped",
  } as Partial<Record<string, string>>,
  incompleteRun: "The last run was incomplete",
  verificationFailed: "The last verification failed",
  verificationFound: "The last verification found damage",
  damaged: "Damaged",
  overdue: "Overdue",
  paused: "Paused",
  pausedHint:
    "This store is a copy, or was restored, so the backup is paused. If the store takes the place of the original, run `hamster confirm-move`.",
  lacksSecret: (name: string) =>
    `A restore has brought this backup back without its password. Run \`hamster backup set ${name} -password-file FILE\` on a node, for a bucket with -key-file.`,
  noNode: "No node",
  noNodeHint: (name: string) =>
    `Its node has left the cluster. Run \`hamster backup set ${name} -here\` on another one.`,
  nodeDown: "Its node is down",
  nodeDownHint: (name: string, node: string) =>
    `It does not run while ${node} is down. If that node is gone, run \`hamster backup set ${name} -here\` on another one.`,
  runsOnLeavingNode: (name: string, node: string, hasDisk: boolean) =>
    `The backup ${name} runs on ${node}, and stops when ${node} is removed. To move it, ${hasDisk ? "mount its disk and " : ""}run \`hamster backup set ${name} -here\` on another node.`,
  sentence: capitalized,

  runNow: "Run now",
  started: (name: string) => `A run of ${name} begins`,
  notStarted: "The run was not started",
  progressOf: (name: string) => `Progress of ${name}`,
  waitsFor: (what: string) => `waits for ${what}`,

  state: "State",
  lastGood: "Last good backup",
  holds: (number: number, size: string) => `with ${versions(number)}, ${size}`,
  verified: "Verified",
  buckets: "Buckets",
  place: "Destination",
  schedule: "Interval",
  every: (span: string, at?: string | null) => (at ? `${span}, counted from ${at} UTC` : span),
  keeps: "Keeps",
  kept: (days: number, weeks: number, months: number) =>
    `${days} daily, ${weeks} weekly and ${months} monthly snapshots`,
  rate: "Bandwidth",
  perSecond: (size: string) => `At most ${size}/s`,

  repositoriesOf: (name: string) => `Repositories of ${name}`,
  disk: "Disk",
  repository: "Repository",
  lastGoodSnapshot: "Last good snapshot",
  lastSeen: "Last seen",
  space: "Space",
  notTold: "Not known",
  freeOf: (free: string, total: string) => `${free} of ${total} free`,
  theDisk: (id: string) => `The disk ${id}`,
  theRepository: (id: string) => `The repository ${id}`,
  hasDamaged: (who: string, name: string, id: string, snapshots: readonly string[]) =>
    `${who} has ${count(snapshots.length, "damaged snapshot", "damaged snapshots")}. \`hamster backup forget ${name} -snapshot ${snapshots.join(",")}\` removes what a run cannot repair. If you throw it away, run \`hamster backup forget ${name} -disk ${id}\`.`,
  hasOldPassword: (who: string, name: string, id: string) =>
    `${who} still has an old password. Keep that password until a run has reached it. If it is gone, run \`hamster backup forget ${name} -disk ${id}\`.`,
  upkeepFailed: (who: string, error: string) => `${who} could not be cleaned up: ${error}`,
  refusesRemoval: (who: string) =>
    `${who} refuses deletes, so no snapshot expires, and it only grows.`,
  hasOthers: (who: string, name: string, number: number) =>
    `${who} has ${count(number, "snapshot", "snapshots")} of another store or backup; they never expire here. \`hamster backup list ${name} -all\` shows them, and \`hamster backup forget ${name} -snapshot ID\` removes one.`,
  keepsVersions:
    "The bucket keeps versions, so what the backup deletes still takes space. Unless it has one, add a lifecycle rule like this to its other rules.",
  lifecycleRule: "Lifecycle rule",

  snapshots: "Snapshots",
  onDisk: (id: string) => `Those on ${id}, which is mounted now.`,
  listAgain: "List the snapshots again",
  snapshotsNotListed: "The snapshots could not be listed",
  noSnapshots: "There are no snapshots",
  unreadable: (number: number) => `${count(number, "snapshot", "snapshots")} cannot be read.`,
  snapshot: "Snapshot",
  moment: "Moment",
  versions: "Versions",
  size: "Size",
  snapshotStates: {
    complete: "Complete",
    incomplete: "Incomplete",
    damaged: "Damaged",
    rewritten: "Rewritten by restic",
  } as Partial<Record<string, string>>,
  ofFormerStore: "Of a former store",
  ofOtherStore: "Of another store",
};
