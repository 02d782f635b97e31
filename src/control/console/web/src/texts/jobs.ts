// The jobs that run on the cluster.

export const jobs = {
  title: "Jobs",
  job: "Job",
  node: "Node",
  state: "State",
  progress: "Done",
  note: "Why it waits or fails",
  all: "Also show idle jobs and chores",
  notListed: "The jobs could not be listed",
};
