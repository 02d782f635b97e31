// CORS.

export const cors = {
  anyPageMay: (methods: string) => `Pages of any site may use ${methods}.`,
  corsMeans:
    "They say which web pages may use this bucket from a browser. They give no access: a page still needs a key, a signed link or a public folder.",
  corsRules: "CORS rules",
  corsUses: { uploads: "It uploads and reads", reads: "It only reads", custom: "Something else" },
  exposedHeaders: "Headers that it may see",
  exposedHeadersHint: "Uploads in parts need ETag.",
  maxAge: "Seconds that browsers remember this",
  methods: "Methods",
  newCorsRule: "New CORS rule",
  noCorsMeans:
    "Scripts of other sites can use this bucket only if the settings of the cluster allow them. Links and pictures work without a rule.",
  noMethod: "Choose at least one method.",
  noOrigin: (origin: string) =>
    `“${origin}” is not the address of a site. Begin with https:// or http://, give no path, and use at most one *.`,
  origins: "Sites",
  originsHint: "One a line, such as https://app.example.com. * stands for anything.",
  pageDoes: "What the web page does",
  pagesMay: (origins: string, methods: string) => `Pages of ${origins} may use ${methods}.`,
  remembers: (time: string) => `Browsers remember this for ${time}.`,
  sees: (headers: string) => `They see ${headers}.`,
  sends: (headers: string) => `They may send ${headers}.`,
  sendsAny: "They may send any header.",
  sentHeaders: "Headers that it may send",
  sentHeadersHint: "With commas between them, or * for all.",
};
