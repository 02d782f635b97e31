// A bucket as a website.

export const website = {
  about: "Show the files of this bucket to everybody, as the pages of a website.",
  address: "Address",
  afterwards: "After this step",
  change: { title: "Change the website", submit: "Save", done: "The website was saved" },
  errorPage: "Error page",
  errorPageHint: "The file that is shown for a missing page, such as 404.html.",
  impossible: "This cannot be done",
  index: "Index page",
  indexAnswers: "The index page, for a single-page application",
  indexHint: "The file in each folder that is shown for the folder.",
  onlyRedirects: "All visitors are sent to another address.",
  publish: { title: "Publish as a website", submit: "Publish", done: "The bucket is published" },
  redirectsTo: "Redirects to",
  rules: "Routing rules",
  showsAll: "Everybody can read the files of this bucket, without a key.",
  showsSome: "Visitors get only the files that a policy or an ACL makes public.",
  singlePage: "Single-page application",
  singlePageHint: "Missing pages show the index page, with status 404.",
  takeBack: { title: "Unpublish this website?", submit: "Unpublish", done: "The website is off" },
  title: "Website",
};
