// The health of the cluster: its status, verdict, alarms, figures and work.
import { count } from "../grammar";

export const health = {
  // The status
  askAnother: "This page keeps asking. You can also open the console of another node.",
  noAnswer: (node: string) => `${node} does not answer`,
  noStatus: (node: string) => `${node} cannot tell the status`,
  onlyRoot: "While too few voters are up, only root can see the status. This page keeps asking.",
  statusOf: (time: string) => `What you see is from ${time}, and may be out of date.`,

  // The verdict, and what the data survives
  allSurvive: (borne: string, fatal: string) =>
    `Every object survives the loss of ${borne}${fatal && `, but not all survive that of ${fatal}`}.`,
  alone: "This is the only node: objects do not survive the loss of its disk.",
  aloneAdvice:
    "Losing it stops everything. Add disks to the node, keep backups, or add two more nodes.",
  amount: (objects: number, size: string) => `${count(objects, "object", "objects")} (${size})`,
  any: {
    disks: (n: number) => (n === 1 ? "any disk" : `any ${n} disks`),
    nodes: (n: number) => (n === 1 ? "any node" : `any ${n} nodes`),
    hosts: (n: number) => (n === 1 ? "any host" : `any ${n} hosts`),
    zones: (n: number) => (n === 1 ? "any zone" : `any ${n} zones`),
  },
  atRisk: (amount: string, unit: string) =>
    `${amount} would not survive the loss of one more ${unit}.`,
  countsHint:
    "Each version and each part of an upload counts as an object here. “Planned” is what new objects survive while all nodes are up.",
  countsTitle: "What survives how many more losses",
  lastKnown: (text: string) => `Last known: ${text}`,
  maybeMoreAlarms: (why: string) => `There may be more alarms: ${why}.`,
  moreLosses: ["No more", "1 more", "2 or more"],
  newSurvive: (borne: string, fatal: string) =>
    `New objects survive the loss of ${borne}${fatal && `, but not that of ${fatal}`}.`,
  newSurviveNothing: (unit: string) =>
    `New objects would not survive the loss of one more ${unit}.`,
  noCounts: (why: string, nodes: number) =>
    `What survives is not known${why && `: ${why}`}. Objects of the present profile survive the loss of ${count(nodes, "more node", "more nodes")}.`,
  noCountsWithoutLeader: "What the data survives is not known while no leader answers.",
  planned: "Planned",
  plannedAre: (n: number) => `${n} planned`,
  safe: (borne: string) => `Your data is safe: every object survives the loss of ${borne}.`,
  survivesLossOf: "Survives the loss of",
  unit: {
    disks: (n: number): string => (n === 1 ? "disk" : "disks"),
    nodes: (n: number): string => (n === 1 ? "node" : "nodes"),
    hosts: (n: number): string => (n === 1 ? "host" : "hosts"),
    zones: (n: number): string => (n === 1 ? "zone" : "zones"),
  },
  unreadable: (amount: string) => `${amount} cannot be read now.`,
  upTo: (amount: string) => `Up to ${amount}`,
  verdict: "State of the data",
  verdictCritical: (what: string) => `Act now: ${what}`,
  verdictInfo: "Nothing needs to be done.",
  verdictOld: "The present state is not known.",
  verdictUnknown: "The node cannot tell right now.",
  verdictWarning: (what: string) => `Needs your attention: ${what}`,
  withMoreAlarms: (title: string, more: number) =>
    more > 0 ? `${title}, and ${count(more, "more alarm", "more alarms")}.` : `${title}.`,
  whole: { disks: "a disk", nodes: "a node", hosts: "a host", zones: "a zone" },
  worstCase:
    "This is the worst case: shards that are moving or being repaired may be there already.",

  // Alarms
  alarms: "Alarms",
  listObjects: "List the objects",
  means: "What it means",
  openNode: (node: string) => `Open ${node}`,
  replaceNamed: (disk: string) => `Replace ${disk}`,
  runRepair: (nodes: string) => `Run \`hamster repair\` on ${nodes}. It leads through the steps.`,
  sharesSteps: (alarms: string) => `The steps that it shares with ${alarms} are shown there.`,
  severities: { critical: "Critical", warning: "Warning", info: "Info" } as Partial<
    Record<string, string>
  >,
  toHealth: "See the alarms",
  toNodes: "See the nodes",
  toUsage: "See usage and quotas",
  whatToDo: "What to do",

  // The figures of the first screen
  fitsAfterParity: (free: string) => `of large objects. The disks have ${free} free.`,
  freeSpace: "Free space",
  roomFor: "Space for",
  sameFor: (names: string) => `The same goes for ${names}.`,
  health: "Health",
  leads: (node: string) => `${node} is the leader`,
  nodesUp: "Nodes up",
  objectsIn: (objects: number, buckets: number) =>
    `${count(objects, "object", "objects")} in ${count(buckets, "bucket", "buckets")}`,
  ofDisk: (used: string, size: string, node: string) => `${used} of ${size} on ${node} is in use`,
  ofDisks: (used: string, size: string) => `${used} of ${size} is in use`,
  overview: "Overview",
  sharedDisks: "Some nodes share a host. A disk that they share is counted once for each.",
  soManyOf: (part: string, whole: string) => `${part} of ${whole}`,
  stored: "Stored",
  unequalDisks: (size: string) => `The sizes are unequal: ${size} cannot be filled.`,
  usable: (percent: number) => `${percent}% of the capacity is usable`,
  usedSpace: "Space in use",

  // Work under way
  addingRedundancy: (profile: string) =>
    `Objects with too little redundancy are being converted to ${profile}`,
  bytesLeft: (percent: string, size: string) => `${percent}, ${size} left`,
  counting: "Counting…",
  draining: (node: string) => `${node} gives its shards away`,
  droppingOld: "Old shards are being dropped",
  encrypting: "Older objects are being encrypted",
  moving: "Shards are being moved",
  layingOut: "The layout is being set up",
  nextLevel: (level: number, next: number, why: string) =>
    `The cluster is at level ${level}. It goes to level ${next} by itself${why ? ` and waits for this: ${why}` : " now"}. Until then each node can go back to the release it ran before; afterwards it cannot.`,
  repairing: "Nodes fetch or rebuild the shards that they lack",
  shardsLeft: (shards: number, size: string) => `${count(shards, "shard", "shards")}, ${size}`,
  leftToMove: (size: string) => `${size} left to move in the cluster`,
  storingAndEncrypting: (profile: string) =>
    `Objects are being converted to ${profile} and encrypted`,
  storingAnew: (profile: string) => `Objects are being converted to ${profile}`,
  timeLeft: (time: string) => `about ${time}`,
  upgrade: "An upgrade is under way",
  upgradeAdvice: "Upgrade one node at a time. Before each, ask whether you can stop it.",
  votersChange: "A change of the voters is under way.",
  waiting: (why: string) => `Waiting: ${why}`,
  work: "Under way",
};
