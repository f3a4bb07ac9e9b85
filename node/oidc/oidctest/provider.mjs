// Runs oidc-provider on loopback, and prints its address. It ends with its standard input.
// Environment: PORT, REDIRECT_URI, and LIFETIME of ID tokens in seconds.
import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import process from "node:process";
import Provider from "/opt/weir-programs/oidc-provider/node_modules/oidc-provider/lib/index.js";

const { PORT = 0, REDIRECT_URI = "https://localhost:9348/", LIFETIME = 3600 } = process.env;
const server = createServer().listen(PORT, "127.0.0.1");
await once(server, "listening");
const issuer = `http://127.0.0.1:${server.address().port}`;
const groups = { ada: ["staff", "analysts"], grace: ["admins", "analysts"] };
const browser = { redirect_uris: [REDIRECT_URI], grant_types: ["authorization_code", "refresh_token"] };
// Node 20 deadlocks if it collects garbage while it exports a generated key as a JWK. An imported key is safe.
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048, privateKeyEncoding: { type: "pkcs8", format: "pem" } });

const provider = new Provider(issuer, {
  jwks: { keys: [createPrivateKey(privateKey).export({ format: "jwk" })] },
  clients: [
    { ...browser, client_id: "weir", token_endpoint_auth_method: "none" },
    { ...browser, client_id: "confidential", client_secret: "secret" },
    { client_id: "reports", client_secret: "secret", grant_types: ["client_credentials"], redirect_uris: [], response_types: [] },
  ],
  claims: { openid: ["sub"], email: ["email", "email_verified"], groups: ["groups"] },
  conformIdTokenClaims: false,
  pkce: { required: () => true },
  issueRefreshToken: () => true,
  findAccount: (_, sub) => ({ accountId: sub,
    claims: () => ({ sub, email: `${sub}@example.com`, email_verified: true, groups: groups[sub] }) }),
  ttl: { IdToken: Number(LIFETIME), ClientCredentials: (ctx) => Number(ctx.oidc.body.lifetime ?? 3600) },
  // The built-in pages load fonts from another host.
  renderError: (ctx, out) => { ctx.body = out; },
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      defaultResource: (_, client) => client.clientId === "reports" ? "urn:weir" : undefined,
      getResourceServerInfo: (_, resource) => ({ scope: "", audience: resource.slice(4), accessTokenFormat: "jwt" }),
    },
  },
});

const serve = provider.callback();
server.on("request", async (req, res) => {
  if (!req.url.startsWith("/interaction/")) return serve(req, res);
  const accountId = new URL(req.url, issuer).searchParams.get("login");
  if (!accountId) return res.setHeader("Content-Type", "text/html").end("<form>Account <input name=login></form>");
  const { params } = await provider.interactionDetails(req, res);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  return provider.interactionFinished(req, res, { login: { accountId }, consent: { grantId: await grant.save() } });
});
process.stdin.on("end", () => process.exit()).resume();
process.stdout.write(`${issuer}\n`);
