// The destinations of alerts.

export const alerts = {
  about: "Hamster sends each alarm to these destinations when it begins, worsens and ends.",
  actionsFor: (name: string) => `Actions for ${name}`,
  add: "Add a destination",
  addAbout: "Hamster sends a test first, and saves the destination if the test arrives.",
  alarms: "Alarms",
  alarmsAs: (format: string) => (format ? `Alarms (${format})` : "Alarms"),
  alarmsHint: "A message with what to do, for ntfy, Gotify, a chat or your own receiver.",
  gets: "What it gets",
  goTo: "Go to alerts",
  heartbeat: "Heartbeat",
  heartbeatHint:
    "A request each minute while all is well, for a service that tells you when they stop.",
  heartbeatUrlHint: "Hamster requests it with GET. Parts that may be secret are not shown again.",
  lastDelivery: "Last delivery",
  nameHint: "For this list and for commands, such as “phone”.",
  noAlertYet: "No alert yet",
  noHeartbeatYet: "No heartbeat yet",
  nobodyIsTold: "Nobody is told of alarms",
  nobodyIsToldHint: "Hamster can send them to your phone or to a chat.",
  notListed: "The destinations could not be listed",
  ofNode: "From the settings of this node. Change it there.",
  privateCa: "Private CA",
  removeBody: (url: string) =>
    `${url} gets no more alarms. Hamster tells it first that you are removing it.`,
  removeHeartbeatBody: (url: string) =>
    `${url} gets no more heartbeats, so its service will report this store as down.`,
  removeTitle: (name: string) => `Remove the destination ${name}?`,
  removed: (name: string) => `The destination ${name} is removed`,
  replace: "Replace",
  replaceBody: (url: string) => `This name now stands for ${url}. The new URL takes its place.`,
  replaceTitle: (name: string) => `Replace the destination ${name}?`,
  saved: (name: string) => `The destination ${name} is saved`,
  savedAndTested: (name: string) =>
    `The destination ${name} is saved, and a test has arrived there`,
  setUp: "Choose who is told",
  skipTest: "Save it without a test",
  testArrived: (name: string) => `The test has arrived at ${name}`,
  testBody: (url: string) => `${url} gets a message that says that it is a test.`,
  testFailed: (reason: string) => `The test has failed. ${reason}`,
  testHeartbeatBody: (url: string) => `${url} gets one heartbeat, even if there is an alarm.`,
  testTitle: (name: string) => `Test the destination ${name}?`,
  urlHint:
    "Hamster recognizes most services by their URL. For one on your own host, put ntfy+, gotify+, slack+ or text+ before it. Parts that may be secret are not shown again.",
};
