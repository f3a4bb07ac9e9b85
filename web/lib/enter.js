// The sign-in form of a node that requires a token. The token is stored only for this tab.
import { html } from "./html.js";
import { Note, sentence } from "./parts.js";
import { plain } from "./text.js";
import * as node from "./node.js";

export function Enter({ error, onEnter }) {
  const submit = (e) => {
    e.preventDefault();
    node.enter(new FormData(e.target).get("token"));
    onEnter();
  };
  return html`<${Note} title="This node requires authentication.">
    ${node.known() && plain(sentence(error.message))} Enter your access token. ${plain(error.hint ?? "")}
    <form class="actions" onSubmit=${submit}>
      <label>Token <input type="password" name="token" autocomplete="off" required /></label>
      <button class="main">Sign in</button></form><//>`;
}
