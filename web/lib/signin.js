// Signing in with OpenID Connect: the authorization code flow with PKCE (RFC 7636). The node redeems the code, so
// the page connects to no other origin. Tokens are stored only for this tab.
import * as node from "./node.js";

const ATTEMPT = "weir sign-in", SESSION = "weir session";
const RENEW_AT = 0.75; // part of a token's lifetime after which it is renewed
const RETRY = 10_000; // milliseconds between renewals while the provider is down

const load = (key) => { try { return JSON.parse(sessionStorage.getItem(key)); } catch { return null; } };
const base64url = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes)))
  .replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
const random = () => base64url(crypto.getRandomValues(new Uint8Array(32)));
const redirectURI = () => `${location.origin}/`;

let session = load(SESSION), renewing = null;

/** The signed-in user as { name, role }, or null. */
export const user = () => session;

/** Leaves for the provider's sign-in page. */
export async function start(address) {
  const attempt = { state: random(), nonce: random(), verifier: random(), page: location.hash, base: node.base };
  sessionStorage.setItem(ATTEMPT, JSON.stringify(attempt));
  const challenge = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(attempt.verifier));
  const url = new URL(address), added = { state: attempt.state, nonce: attempt.nonce, redirect_uri: redirectURI(),
    code_challenge: base64url(challenge), code_challenge_method: "S256" };
  for (const [name, value] of Object.entries(added)) url.searchParams.set(name, value);
  location.assign(url);
}

/** Completes a sign-in if the provider has just redirected to this page. Throws if it failed. */
export async function finish() {
  const answer = new URLSearchParams(location.search), attempt = load(ATTEMPT);
  if (!answer.has("state")) return;
  if (attempt?.base && attempt.base !== node.base) { // the provider knows only one address of this node
    location.replace(`${attempt.base}/${location.search}`);
    await new Promise(() => {});
  }
  sessionStorage.removeItem(ATTEMPT);
  history.replaceState(null, "", `${node.base}/${attempt?.page ?? ""}`);
  if (answer.get("state") !== attempt?.state) throw new node.Refusal("This sign-in was not started in this tab.");
  if (answer.has("error")) {
    throw new node.Refusal(`The provider refused the sign-in: ${answer.get("error_description") ?? answer.get("error")}`);
  }
  keep(await node.redeem({ code: answer.get("code"), code_verifier: attempt.verifier, nonce: attempt.nonce,
    redirect_uri: redirectURI() }));
}

function keep({ token, expires_in, ...rest }) {
  session = { ...rest, renewAt: Date.now() + expires_in * 1000 * RENEW_AT };
  sessionStorage.setItem(SESSION, JSON.stringify(session));
  node.enter(token);
}

/** Forgets this tab's tokens. The session at the provider continues. */
export function forget() {
  if (session) sessionStorage.removeItem(SESSION);
  session = null;
  node.enter("");
}

/** Renews the token if that is due. Requests share one renewal, because a refresh token may work only once. */
export function renew() {
  if (!session?.refresh_token || Date.now() < session.renewAt) return null;
  const old = session;
  renewing ??= node.redeem({ refresh_token: old.refresh_token })
    .then((next) => { if (session === old) keep(next); },
      (error) => { old.renewAt = node.locked(error) ? Infinity : Date.now() + RETRY; })
    .finally(() => { renewing = null; });
  return renewing;
}
