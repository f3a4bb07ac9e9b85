// The sign-in form of a node that requires a token. The token is stored only for this tab.
import { html } from "./html.js";
import { Note, sentence } from "./parts.js";
import { plain } from "./text.js";
import * as node from "./node.js";
import * as signin from "./signin.js";

/** @param provider { authorization_url } if the node has an OpenID provider, or { error } if that is down */
export function Enter({ error, provider, onEnter }) {
  const submit = (e) => {
    e.preventDefault();
    signin.forget();
    node.enter(new FormData(e.target).get("token"));
    onEnter();
  };
  const url = provider.authorization_url;
  return html`<${Note} title="This node requires authentication.">
    ${(node.known() || error.ofSignIn) && plain(sentence(error.message))}${" "}
    ${provider.error && "The OpenID provider is unavailable. "}
    ${url ? html`<div class="actions"><button class="main" id="signin" onClick=${() => signin.start(url)}>
      Sign in with ${new URL(url).host}</button></div>` : html`Enter your access token. ${plain(error.hint ?? "")}`}
    <form class="actions" onSubmit=${submit}>
      <label>Token <input type="password" name="token" autocomplete="off" required /></label>
      <button class=${url ? null : "main"}>${url ? "Use this token" : "Sign in"}</button></form><//>`;
}

/** Shows who is signed in, or offers to sign in on a node that does not require it. */
export function Account({ provider: { authorization_url: url } }) {
  const user = signin.user();
  const leave = () => { signin.forget(); location.reload(); };
  if (!node.known()) return url && html`<p class="actions"><button onClick=${() => signin.start(url)}>Sign in</button></p>`;
  return html`<p class="actions"><span class="soft">${user ? html`Signed in as ${plain(user.name)}, with the role ${plain(user.role)}.`
    : "Signed in with a token."}</span><button id="signout" onClick=${leave}>Sign out</button></p>`;
}
