// Adding and replacing a node.

export const addNode = {
  addHint: "Describe the new node, and you get the command that makes it join.",
  addNode: "Add a node",
  address: "Address",
  addressHint: "Where the other nodes reach it.",
  addTwo: "If you have one node, add two. A cluster of two nodes works only while both are up.",
  adminPort: "The node also opens its admin port: this port + 1000, on 127.0.0.1.",
  admitted: (node: string) => `${node} was admitted. Waiting for it to start…`,
  asService: "As the installed service",
  asServiceHint: "With systemd, on a machine of its own.",
  back: "Back",
  badAddress: "Give an IP address of the new machine and a port.",
  badLabel: "Use up to 63 letters, digits, dots, dashes or underscores.",
  command: "Command",
  directory: "Data directory",
  inTerminal: "In a terminal",
  inTerminalHint: "To try it out, also on the same machine.",
  joined: (node: string) => `${node} has joined`,
  joinedHint:
    "The rest happens by itself: it copies the metadata and gets its share of the shards.",
  loopback: (node: string, address: string) => `Other machines cannot reach ${node} at ${address}`,
  loopbackAdvice:
    "Only a node on the same machine can join now. For another machine, first restart the nodes with `-listen` and an address that it reaches.",
  nameHint: "A new one, unique in the cluster.",
  nameTaken: "A member has this name.",
  onNewMachine: "On the machine of the new node:",
  replaceHint: "A new node with a new name takes exactly its shards. Nothing else is moved.",
  replaceTitle: (node: string) => `Replace ${node}`,
  showCommand: "Show the command",
  stepBinary: (release: string) => `Put Hamster ${release} on the \`PATH\`.`,
  stepCopySettings:
    "Copy `/etc/hamster/hamster.env` from another node: all nodes need the same key pair of root, and the same master key if they have one. Make `hamster.conf` like that of the others, without `peers`, and with the addresses and the zone of this machine. Its `data-dir` and `disks` must name the disks of this machine: the node stores its data there.",
  stepInstall: (release: string) => `Install Hamster ${release}. Do not run \`init\`.`,
  stepNewDisk:
    "On the old machine with new disks, do this instead: stop the service, mount the empty disks where `hamster.conf` names them, and make the user `hamster` their owner.",
  stepPort: (address: string) => `Let the other nodes reach \`${address}\`.`,
  stepRootKey:
    "Set `HAMSTER_ACCESS_KEY_ID` and `HAMSTER_SECRET_ACCESS_KEY` to the key pair of root, as on the other nodes. If they have a master key, add the same flag for it to the command.",
  stepRun: "Run this command, and leave it running:",
  stepRunAsRoot: "Run this command as root:",
  joinToken: "Join token",
  makeToken: "On a node of this cluster",
  tokenHint: (time: string) => `Keep it secret: its token lets one node join, until ${time}.`,
  tokenNeedsShell:
    "A bucket is protected, so only a shell on a node can make a join token. Run this command, and paste the token below.",
  waitingFor: (node: string) => `Waiting for ${node} to join…`,
  way: "How will it run?",
  zoneHint: "Its rack, room or site.",
  zoneNeeded: "Name one on all nodes, or on none.",
};
