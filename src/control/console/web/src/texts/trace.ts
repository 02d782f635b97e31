// The live view of requests.
import { language } from "./grammar";

export const trace = {
  about: "Why was this refused? See the requests of all nodes live, each refusal with its reason.",
  notWatched: "The requests cannot be watched now",
  watching: (nodes: string) => `Live. Nodes that answer: ${nodes}.`,
  paused: "Paused.",
  pause: "Pause",
  goOn: "Go on",
  clear: "Clear",
  nothingYet: "No such request yet",
  nothingYetHint:
    "Send the request again while this page is open. Nothing is kept while nobody looks.",
  dropped: (count: number) =>
    `Requests came too fast: ${count.toLocaleString(language)} left out. Use a narrower filter.`,
  interrupted: (nodes: string) =>
    `The list has a gap for ${nodes}: you were away, or the node has restarted.`,
  onlyNewest: (count: number) => `Only the newest ${count.toLocaleString(language)} are kept.`,
  status: "Status",
  statuses: {
    errors: "Refused or failed",
    all: "All requests",
    "403": "Forbidden (403)",
    "404": "Not found (404)",
    "4xx": "Client errors (4xx)",
    "5xx": "Server errors (5xx)",
    "2xx": "Succeeded (2xx)",
  },
  userOrRole: "User or role",
  duration: "Duration",
  atLeast: (ms: number) => (ms === 0 ? "Any" : `${ms.toLocaleString(language)} ms or more`),
  milliseconds: (ms: number) =>
    `${ms.toLocaleString(language, { maximumFractionDigits: ms < 10 ? 1 : 0 })} ms`,
  request: "Request",
  nobody: "(unknown)",
  unproven: (name: string) => `${name} (unproven)`,
  inRole: (user: string, role: string) => `${user} as ${role}`,
  action: "Needs",
  resource: "On",
  source: "Copied from",
  received: "Received",
  sent: "Sent",
  node: "Node",
  openPolicy: (name: string) => `Open policy ${name}`,
  openGroup: (name: string) => `Open group ${name}`,
  openRole: (name: string) => `Open role ${name}`,
  openUser: (name: string) => `Open user ${name}`,
  openBucketPolicy: "Open the bucket policy",
};
