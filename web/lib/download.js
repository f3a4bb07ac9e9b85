// Copies and downloads the whole of a result.
import { html, Component } from "./html.js";
import { isNumber } from "./text.js";

const FORMULA = /^[\s\p{Cc}]*[=+\-@＝＋－＠]|^[\t\r\n]/u;

/**
 * Formats a result for a spreadsheet. NULL is an empty field, and text that begins like a formula gets an apostrophe.
 * @param {{columns: import("./series.js").Column[], rows: import("./series.js").Row[]}} answer
 * @param {string} separator
 * @returns {string}
 */
export function delimited({ columns, rows }, separator) {
  const text = (value) => `"${FORMULA.test(value) ? "'" : ""}${value.replaceAll('"', '""')}"`;
  const field = (value, i) => (value === null ? "" : isNumber(columns[i].type) && /\d/.test(value) ? value : text(value));
  return [columns.map(({ name }) => text(name)), ...rows.map((row) => row.map(field))].map((line) => `${line.join(separator)}\r\n`).join("");
}

/** @extends {Component<{answer: object}>} */
export class Download extends Component {
  copy = () => {
    const { answer } = this.props;
    navigator.clipboard.writeText(delimited(answer, "\t")).then(() => "Copied.", () => "The browser has refused to copy.")
      .then((said) => this.setState({ said, about: answer }));
  };
  save = () => {
    // Without a byte order mark, Excel does not read UTF-8.
    const href = URL.createObjectURL(new Blob(["\ufeff", delimited(this.props.answer, ",")], { type: "text/csv" }));
    Object.assign(document.createElement("a"), { href, download: "result.csv" }).click();
    URL.revokeObjectURL(href);
  };
  render({ answer }, { said, about }) {
    return html`<div class="actions"><button onClick=${this.save}>Download CSV</button>
      ${navigator.clipboard && html`<button onClick=${this.copy}>Copy all rows</button>`}
      <span class="soft" role="status">${about === answer && said}</span></div>`;
  }
}
