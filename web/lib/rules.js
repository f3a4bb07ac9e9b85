// The definitions behind a proven result, and what the user demands of them.
import { html, Component } from "./html.js";
import { ProvenSql } from "./sql.js";
import { accented, listed, plain } from "./text.js";

const PAUSE = 300; // milliseconds without typing, after which a proof is verified again

/** @typedef {{rules: string[], approvedBy: string[]}} Demand acceptable hashes, and organisations that must approve */

/** What the user has typed. It applies to all proofs until the page is reloaded. */
const typed = { rules: "", approvedBy: "" };

const entries = (text) => text.split(/[\s,]+/).filter(Boolean);

/** @type {() => Demand} */
export const demanded = () => ({ rules: entries(typed.rules), approvedBy: entries(typed.approvedBy) });

/** Asks for a demand. `onEdit` must withdraw the verdict at once, and `onDemand` verifies again. */
export class Demands extends Component {
  componentWillUnmount() { clearTimeout(this.timer); }
  edit = ({ target: { name, value } }) => {
    typed[name] = value;
    this.props.onEdit();
    clearTimeout(this.timer);
    this.timer = setTimeout(this.props.onDemand, PAUSE);
  };
  render() {
    const field = (name, title) => html`<label>${title}
      <input type="text" name=${name} value=${typed[name]} onInput=${this.edit} autocomplete="off" autocapitalize="none"
        spellcheck=${false} /></label>`;
    return html`<div class="demands">${field("approvedBy", "Require the approval of these organisations")}
      ${field("rules", "Require rules with one of these hashes")}</div>`;
  }
}

/**
 * Says who controls and has approved each definition behind a verdict, and shows its SQL on request.
 * @param {{proof: object}} props
 */
export const Rules = ({ proof: { rules, demand } }) => html`<div class="rules">
  ${demand.approvedBy.length > 0 && html`<p><strong>Owned or approved by ${plain(listed(demand.approvedBy))}, as you require.</strong></p>`}
  ${demand.rules.length > 0 && html`<p><strong>These are the rules that you require.</strong></p>`}
  ${rules.summary.map((text, i) => html`<p class=${i < (rules.sole?.length ?? 0) ? "sole" : null}>${plain(accented(text))}</p>`)}
  ${rules.objects.map(({ text, sql, earlier = [] }) => html`<details><summary>${plain(accented(text))}</summary><${ProvenSql} text=${sql} />
    ${earlier.map((formula) => html`<p>The earlier formula of height ${formula.height}:</p><${ProvenSql} text=${formula.sql} />`)}</details>`)}
  <p class="soft">Open a definition to see its SQL. Together they have the hash <code>${rules.hash}</code></p></div>`;
