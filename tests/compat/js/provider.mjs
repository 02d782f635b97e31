// An OpenID provider (the package oidc-provider) with a new key. Programs get tokens that name them.
// People sign in by their name alone, on a page that needs no other host.
// usage: node provider.mjs PORT ALGORITHM CERTIFICATE KEY [REDIRECT_URI...]
import { generateKeyPairSync, sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { text } from "node:stream/consumers";
import Provider from "oidc-provider";

const [port, alg, certificate, key, ...redirects] = process.argv.slice(2);
const { privateKey } =
  alg === "ES256"
    ? generateKeyPairSync("ec", { namedCurve: "P-256" })
    : generateKeyPairSync("rsa", { modulusLength: 2048 });
const programs = ["builder", "visitor", "stranger", "hasty"].map((name) => ({
  client_id: name,
  client_secret: "secret",
  grant_types: ["client_credentials"],
  redirect_uris: [],
  response_types: [],
  id_token_signed_response_alg: alg,
}));
const consoles = [
  { client_id: "console", token_endpoint_auth_method: "none" },
  { client_id: "console:secret", client_secret: "s3cret +%/:&" },
].map((client) => ({ ...client, redirect_uris: redirects, id_token_signed_response_alg: alg }));
const groups = { ada: ["staff", "admins"], bob: ["staff"], eve: ["guests"] };
// These have their groups only in userinfo, as at Authelia. For two of them, that goes wrong.
const discreet = ["amy", "mixed", "down"];
for (const name of discreet) groups[name] = ["staff"];
// These have roles only in the access token, as at Keycloak. That of the second has a bad signature.
groups.kim = groups.torn = ["guests"];
const roles = {
  realm_access: { roles: ["chief"] },
  resource_access: { "my.app": { roles: ["writer"] }, MyShop: { roles: ["seller"] } },
};
const spellings = { "https://x.org/Team": "a", Email: "a", Unit: "a", unit: "b", Site: "a", SITE: "a" };
const page = (body) =>
  `<!doctype html><html lang="en"><title>Provider</title><link rel="icon" href="data:,">
   <main><h1>Provider</h1>${body}</main></html>`;

const provider = new Provider(`https://localhost:${port}`, {
  jwks: { keys: [privateKey.export({ format: "jwk" })] },
  clients: [...programs, ...(redirects.length > 0 ? consoles : [])],
  cookies: { keys: ["of the tests"] },
  pkce: { required: () => true },
  claims: { openid: ["sub"], email: ["email"], profile: ["groups"] },
  conformIdTokenClaims: false,
  findAccount: (context, sub) => ({
    accountId: sub,
    claims: (use) =>
      use === "id_token" && discreet.includes(sub)
        ? { sub }
        : { sub, email: `${sub}@example.com`, groups: groups[sub] },
  }),
  renderError: (context, out) => {
    context.type = "html";
    context.body = page(`<p>${out.error}</p>`);
  },
  ttl: {
    ClientCredentials: (context, token, client) => (client.clientId === "hasty" ? 1 : 3600),
    AccessToken: 3600,
    Grant: 3600,
    IdToken: 3600,
    Interaction: 3600,
    Session: 3600,
  },
  extraTokenClaims: (context, token) => ({
    ...(token.clientId === "builder" && { ...roles, ...spellings }),
    groups: token.clientId === "builder" ? ["developers", "staff"] : ["developers", "guests"],
  }),
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      defaultResource: (context, client) => (client.redirectUris.length > 0 ? undefined : "urn:storage"),
      getResourceServerInfo: (context, resource, client) => ({
        scope: "",
        audience: client.clientId === "stranger" ? "another" : "hamster",
        accessTokenFormat: "jwt",
        jwt: { sign: { alg } },
      }),
    },
  },
});

provider.use(async (context, next) => {
  await next();
  const { body } = context;
  if (body?.sub === "mixed") body.sub = "ada";
  if (body?.sub === "down") context.status = 503;
  if (!body?.id_token) return;
  const [head, payload, signature] = body.id_token.split(".");
  const { iss, sub, exp, aud } = JSON.parse(Buffer.from(payload, "base64url"));
  if (sub !== "kim" && sub !== "torn") return;
  const claims = JSON.stringify({ iss, sub, exp, aud: "account", azp: aud, ...roles });
  const signed = `${head}.${Buffer.from(claims).toString("base64url")}`;
  const good = sign("sha256", Buffer.from(signed), privateKey).toString("base64url");
  body.access_token = `${signed}.${sub === "kim" ? good : signature}`;
});

// Who is not known is refused.
async function logIn(request, response) {
  if (request.method === "GET") {
    response.setHeader("Content-Type", "text/html");
    const form = `<label>Name <input name="name"></label> <button>Log in</button>`;
    return response.end(page(`<form method="post">${form}</form>`));
  }
  const accountId = new URLSearchParams(await text(request)).get("name");
  if (!Object.hasOwn(groups, accountId)) {
    return provider.interactionFinished(request, response, { error: "access_denied" });
  }
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  return provider.interactionFinished(request, response, result);
}

const rest = provider.callback();
const tls = { cert: readFileSync(certificate), key: readFileSync(key) };
createServer(tls, (request, response) =>
  (request.url.startsWith("/interaction/") ? logIn : rest)(request, response),
).listen(port, "127.0.0.1", () => console.log("ready"));
