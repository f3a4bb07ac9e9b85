"""Trains a model, scores a stream, and proves one score down to its signed events.

    python fraud.py [sites.csv]

It needs pandas, and starts a temporary network. docs/guides/fraud.md explains the steps.

The data is Website Phishing by Neda Abdelhamid (https://doi.org/10.24432/C5B301, CC BY 4.0).
The site numbers and the scanners are made up: see testnet/demo/phishing/README.md.
"""

import sys
from pathlib import Path

import pandas as pd

import weir
import weir.testing

SITES = Path(__file__).resolve().parent / "../../testnet/demo/phishing/sites.csv"
SCANNERS = {
    "crawler": ["form", "popup", "requests", "anchors"],
    "gateway": ["ssl", "url_length"],
    "registry": ["traffic", "domain_age"],
}
SIGNALS = [signal for signals in SCANNERS.values() for signal in signals]
INPUTS = ", ".join(SIGNALS)
LABELLED = "FROM features JOIN labels USING (site)"


def declare(con: weir.Connection) -> None:
    columns = ", ".join(f"avg(value) FILTER (WHERE signal = '{s}') AS {s}" for s in SIGNALS)
    con.execute(f"""
        CREATE STREAM checks (site int, signal text, value float8) WITH (lineage = true);
        CREATE TABLE labels (site int PRIMARY KEY, phishing boolean);
        CREATE MATERIALIZED VIEW features AS
        SELECT site, {columns} FROM checks GROUP BY site HAVING count(*) >= {len(SIGNALS)};
        CREATE ROLE scanners;
        GRANT INSERT ON checks TO scanners""")


def admit(network: weir.testing.Network, con: weir.Connection, name: str) -> weir.Connection:
    """Registers a new key for a scanner, and returns a connection that signs with it."""
    key = weir.Key.generate()
    con.execute("CALL add_key('scanners', $1, $2)", [key.public, name])
    return network.connect(key=key, role="scanners", trust=None)


def scan(scanners: dict[str, weir.Connection], sites: pd.DataFrame) -> None:
    for name, con in scanners.items():
        con.write("checks", sites.melt("site", SCANNERS[name], var_name="signal"), name=name)


def train(con: weir.Connection, name: str, options: str) -> weir.Model:
    """Trains a model on the first 800 sites, and creates a view of its scores."""
    con.execute(f"""CREATE MODEL {name} WITH (label = 'phishing', {options}) AS
        SELECT {INPUTS}, phishing {LABELLED} WHERE site < 800""")
    model = con.wait_for_model(
        name, progress=lambda m: print(f"{m.name}: {m.state}, {m.passes}/{m.max_passes} passes")
    )
    con.execute(f"""CREATE MATERIALIZED VIEW {name}_scores AS
        SELECT site, predict({name}, {INPUTS}) AS risk FROM features WHERE site >= 1000""")
    return model


def main(network: weir.testing.Network, sites: pd.DataFrame) -> None:
    con = network.connect()
    declare(con)
    scanners = {name: admit(network, con, name) for name in SCANNERS}
    scan(scanners, sites[:1000])
    con.write("labels", sites[:1000][["site", "phishing"]])

    fraud = train(con, "fraud", "kind = 'boosted_trees', iterations = 40, depth = 4")
    train(con, "lenient", "kind = 'logistic', l2 = 1000")
    [(rows, accuracy)] = con.query(f"""SELECT rows, accuracy FROM ML_EVALUATE(
        (SELECT * {LABELLED} WHERE site >= 800),
        MODEL fraud, DESCRIPTOR(phishing), DESCRIPTOR({INPUTS}))""").rows
    print(f"accuracy on {rows} held-out sites: {accuracy:.3f}")

    scan(scanners, sites[1000:])
    scores = con.query("SELECT * FROM fraud_scores ORDER BY risk DESC, site").rows
    site, risk = scores[0]
    print(f"{len(scores)} new sites are scored; site {site} has the highest risk, {risk:.3f}")
    why = f"SELECT predict_why(fraud, {INPUTS}) FROM features WHERE site = $1"
    print("contributions:", con.query(why, [site]).rows[0][0])

    file = con.why("SELECT * FROM fraud_scores WHERE site = $1", [site], proof=True).proof
    proof = weir.verify(file, network.genesis, models=[fraud])
    print("proven:", proof.rows, proof.models)
    for event in proof.lineage.rows[0].sources():
        print(f"  {event.values} signed by {event.producer}, key {event.signing_key[:8]}")

    other = con.why("SELECT * FROM lenient_scores WHERE site = $1", [site], proof=True).proof
    try:
        weir.verify(other, network.genesis, models=[fraud])
    except weir.VerificationError as error:
        print("refused:", error.message)
    else:
        sys.exit("the score of another model was accepted")


if __name__ == "__main__":
    with weir.testing.Network() as network:
        main(network, pd.read_csv(sys.argv[1] if len(sys.argv) > 1 else SITES))
