// The links to the manual, and its search.

export const manual = {
  help: "Help for this page",
  more: "Read more in the manual",
  open: "Manual",
  found: "Found in the manual",
  notFound: "No section has all these words",
  notSearched: "The node does not answer. Try again.",
};
