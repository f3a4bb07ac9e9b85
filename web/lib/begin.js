// First steps, shown while the network has no relations.
import { html } from "./html.js";
import { database } from "./node.js";
import { Part } from "./parts.js";
import { Sql } from "./sql.js";

const first = `CREATE STREAM readings (at timestamp, meter text, kwh numeric);

CREATE MATERIALIZED VIEW meters AS
SELECT meter, count(*) AS readings, sum(kwh) AS kwh
FROM readings
GROUP BY meter;

INSERT INTO readings VALUES (now(), 'hall', 1.5);`;

/** Returns the host name for psql, taken from the page's URL. */
const host = () => location.hostname.replace(/^\[|\]$/g, "");

export const Begin = ({ world }) => html`<${Part} title="Get started" note="This ${database ? "database" : "network"} has no data yet.">
  <ol class="steps">
    ${world.status.sessions_port > 0 && html`<li><h3>Connect.</h3><p>Use any PostgreSQL client. A local development network needs no password.</p>
      <pre class="sql">psql -h ${host()} -p ${world.status.sessions_port} -U weir ${database || "weir"}</pre></li>`}
    <li><h3>Create a stream and a view over it, and insert a row.</h3><${Sql} text=${first} /></li>
    <li><h3>Watch.</h3><p>The view appears here with the next block, and is updated with every new row.</p></li>
  </ol><//>`;
