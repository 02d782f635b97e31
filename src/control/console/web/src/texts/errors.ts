// Failures of a request or of the page itself.

export const errors = {
  byStatus: {
    403: "The request was refused.",
    404: "It was not found.",
    413: "A proxy in front of Hamster refused the request because it is too large.",
    429: "There are too many requests. Wait a moment and try again.",
    502: "The proxy in front of Hamster cannot reach it. The node may be restarting.",
    503: "Hamster cannot answer at the moment. Try again soon.",
    504: "The proxy in front of Hamster gave up waiting for an answer.",
  } as Partial<Record<number, string>>,
  denied: "You do not have permission for this. An administrator can give it to you.",
  late: "This was stopped, because your session had ended. If you still want it, try again.",
  notLoaded: "This could not be loaded",
  notUnderstood:
    "The answer was incomplete or did not come from Hamster. Check the proxy in front of it.",
  outdated: "This could not be refreshed and may be out of date",
  screen: "The console has failed to show this",
  status: (status: number) => `The request failed with HTTP status ${status}.`,
  unreachable: "Hamster cannot be reached. Check your connection, and that the node is running.",
};
