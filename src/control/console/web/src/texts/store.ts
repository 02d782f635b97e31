// The fields for the address and the keys of another store.

export const store = {
  address: "Address",
  addressHint: "Its S3 address, as every node of this cluster reaches it.",
  addressSample: "https://s3.example.com:9000",
  advanced: "Advanced",
  ca: "CA certificate",
  caHint: "In PEM form, if the system does not know the CA of the other store.",
  limit: "Limit per second",
  limitHint: "Leave it empty for no limit.",
  noLimit: "No limit",
  perSecond: (size: string) => `${size}/s`,
  region: "Region",
  regionHint: "If it is empty, the other store is asked.",
  token: "Session token",
  tokenHint: "Only for temporary keys.",
  virtualHosted: "Put the bucket into the host name",
  virtualHostedHint: "Only if the other store does not take it in the path.",
};
