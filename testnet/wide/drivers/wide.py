"""Runs the queries of weir bench wide through the Python package.

weir bench wide --driver "python testnet/wide/drivers/wide.py"
"""

import sys

import weir


def main(address: str) -> None:
    url, _, database = address.partition("/db/")
    with weir.connect(url, database=database or None) as con:
        for query in sys.stdin:
            print(len(con.query(query).rows), flush=True)


if __name__ == "__main__":
    main(sys.argv[1])
