// The disks of a node.
import { count } from "./grammar";

export const disks = {
  add: "Add disk",
  added: (disk: string) => `${disk} was added. It gets its share of the data by itself.`,
  addHint: "It may have any size. Clients go on working meanwhile.",
  addTitle: (node: string) => `Add a disk to ${node}`,
  anyPath: "Any other empty directory, in a shell on the node",
  automaticHint: "The profile that fits the disks and the hosts.",
  device: "Device",
  drainCosts: "This changes how objects are stored",
  drainedAdvice: "Its data lies on the other disks. Remove it before you take it out.",
  drainHint:
    "Its shards move to the other disks. You can cancel that. When it is empty, you can remove it.",
  draining: "Moving its shards away",
  twoRemain: (disk: string) =>
    `Without ${disk}, only two disks remain. While either of them is out, all uploads fail.`,
  wasRemoved: (disk: string) => `Somebody else has removed ${disk} meanwhile.`,
  dyingAdvice: "It still works, but it may be dying. Replace it while it can be read.",
  fastDir: "Fast directory",
  filling: "Filling",
  full: "Full",
  giveUpHint:
    "The other disks may have too few shards to rebuild what it held. If it can be saved, do that. If you give it up, those objects are lost for good.",
  hasMirror: "Has a copy of the metadata",
  healths: {
    ok: "Works",
    degraded: "Degraded",
    hangs: "Hangs",
    failed: "Failed",
    missing: "Missing",
    opening: "Opening",
    unknown: "Not known",
  } as Partial<Record<string, string>>,
  inUse: "Disks in use",
  isReplaced: (by: string) =>
    `${by} takes its place. It leaves this list by itself when all its data is there.`,
  keepMounted: "Put it into /etc/fstab by its UUID, with the option nofail. Then choose it here.",
  leaveIn: "Leave the old disk in until it has left the list: its data is copied from there.",
  metadata: "Metadata",
  mirrored: (copies: number, wanted: number, losses: number) =>
    `On ${count(copies, "disk", "disks")}${copies < wanted ? ` instead of ${wanted}` : ""}. This node keeps it if ${losses > 0 ? count(losses, "more disk dies", "more disks die") : "no more disk dies"}.`,
  model: "Model",
  newDisk: "New disk",
  noCounts: (why: string) => `What survives is not known${why && `: ${why}`}.`,
  node: "Node",
  nodeIsDown: (node: string) => `${node} is down, so nothing is known about this disk.`,
  noneFree: (node: string) =>
    `${node} sees no empty disk yet. It appears here as soon as it is mounted.`,
  noSuchDisk: (disk: string) => `No disk ${disk} is listed. A new one appears within seconds.`,
  notKnown: "Not known",
  notListed: "The empty disks could not be listed",
  notOffered: "If your disk is not offered",
  notOfferedHint:
    "It must be mounted where the node can see it, be empty, and be a device of its own. The user that runs Hamster must own it, and no other user may write to it. A container needs it as a volume.",
  notRebuilt: (why: string) => `Not rebuilt yet: ${why}`,
  notScrubbed: (disks: string) => `Not read, because out of use: ${disks}. The rest was read.`,
  scrubAgain: "A disk came into use after this scrub, and may be unread. Scrub again.",
  of: (node: string) => `Disks of ${node}`,
  oneMachine: "All disks are in one machine. Against its loss, keep backups or add two more nodes.",
  outAdvice:
    "Check its cable and whether it is mounted: if it comes back, it is used again. Otherwise replace it.",
  outFor: (time: string) => `Out of use for ${time}.`,
  path: "Path",
  placeIsTaken: (disk: string, serial: string) =>
    `Unmount nothing: ${disk} works, and has the path or the device that the old disk had.${serial && ` The old disk has the serial number ${serial}.`}`,
  prepare:
    "Put the new disk in, format it and mount it. The first command shows its name: write that in place of NEW. Formatting erases a disk, so check the serial number.",
  profileHint: (disks: number, percent: number, losses: number) =>
    `Needs ${disks} disks. ${percent}% of equal disks usable; survives the loss of ${count(losses, "disk", "disks")}.`,
  rebuilding: "Rebuilding its shards",
  rebuiltAdvice:
    "Its data was rebuilt on the other disks. Replace it to get the space back, or remove it.",
  removed: (disk: string) => `${disk} was removed. You can unmount it and take it out.`,
  removeHint: "No object needs it. It can come back only as a new, empty disk.",
  removeTitle: (disk: string) => `Remove ${disk}?`,
  replace: "Replace disk",
  replaceHint: "The new disk gets the data of the old one. Clients go on working meanwhile.",
  replaceTitle: (disk: string) => `Replace ${disk}`,
  sameDevice: (disks: string) =>
    `It lies on the same device as ${disks}. They fail together, so they do not protect each other.`,
  serial: "Serial number",
  serialIs: (serial: string) => `serial number ${serial}`,
  show: "Show the disks",
  states: {
    joining: "Joining",
    draining: "Draining",
    drained: "Drained",
    dead: "Not rebuilt",
    rebuilding: "Rebuilding",
    rebuilt: "Rebuilt",
  } as Partial<Record<string, string>>,
  takeOut: (which: string) =>
    `Unmount the old disk with \`umount -l\`, and take it out: ${which}. Keep it until the replacement is complete.`,
  takesOver: (disk: string, old: string) => `${disk} takes the place of ${old}.`,
  title: "Disks",
  tryAgain: "Use it again",
  tryAgainHint:
    "The node forgets the errors of this disk, and tries it now. Do this if you have repaired the cause, such as a cable. Do not do it for a disk that is dying: replace that one.",
  tryAgainTitle: (disk: string) => `Use ${disk} again?`,
  unchecked: "not checked",
  uncheckedClaim: (claim: string, disks: string, number: number) =>
    `${claim} That holds only if ${disks} ${number === 1 ? "shares" : "share"} no device with another disk, which was not checked.`,
  unnamed:
    "The node remembers this disk. Add its path to `-disks` all the same, so that the settings name every disk.",
  unused: "Cannot be filled",
  unusedMeans: (size: string) => `${size}: the other disks are full before that.`,
  waitsFor: (what: string) => `Waiting: ${what}`,
  without: (disk: string) => `This is what changes without ${disk}.`,
};
