"""Replays statements from PostgreSQL logs on both servers, and compares errors and rows.

    scripts/suites --replay FOLDER

FOLDER has setup.sql and recorded/*.log: the log of a PostgreSQL with `log_statement = all` and
`log_line_prefix = '@@%a|%p| '`, one file for each client. Each file runs on new databases.
"""
import collections
import glob
import os
import pathlib
import re

# Matches numbers that differ between servers: the OIDs of user objects, and process ids.
OWN_NUMBERS = re.compile(r"\b\d{5,}\b")


def statements(path):
    """Yields the process id and text of each statement in a log, with its parameters substituted."""
    process = text = None
    for entry in re.split(r"^@@", pathlib.Path(path).read_text(errors="replace"), flags=re.MULTILINE)[1:]:
        head = re.match(r"[^|]*\|(\d+)\| (.*)", entry, re.DOTALL)
        found = re.match(r"LOG:  (?:statement|execute [^:]*): (.*)", head[2], re.DOTALL)
        if found:
            if text:
                yield process, text
            process, text = head[1], found[1].strip()
        elif text and head[2].startswith("DETAIL:  parameters:"):
            values = dict(re.findall(r"\$(\d+) = ('(?:[^']|'')*'|NULL)", head[2]))
            text = re.sub(r"\$(\d+)", lambda m: values.get(m[1], "NULL"), text)
    if text:
        yield process, text


class Sessions:
    """Holds one connection to a server for each process in the log."""

    def __init__(self, port):
        self.port, self.open = port, {}

    def send(self, process, text):
        """Returns the error of a statement, or its rows, which are sorted unless it has ORDER BY."""
        import psycopg

        connection = self.open.get(process)
        if connection is None or connection.closed or connection.pgconn.status != 0:
            connection = self.open[process] = psycopg.connect(
                f"host=127.0.0.1 port={self.port} user=weir dbname=weir", autocommit=True)
        try:
            result = connection.pgconn.exec_(text.encode())
        except psycopg.Error as e:
            return "error", "", str(e)
        if result.error_field(67):
            return "error", result.error_field(67).decode(), (result.error_field(77) or b"").decode()
        if result.status in (3, 4, 8):  # COPY is not compared
            connection.close()
            return "copy", [], ""
        rows = [tuple(cell(result.get_value(r, c)) for c in range(result.nfields)) for r in range(result.ntuples)]
        if "order by" not in text.lower():
            rows.sort(key=repr)
        return "rows", rows, (result.command_status or b"").decode()


def cell(value):
    return None if value is None else OWN_NUMBERS.sub("N", value.decode(errors="replace"))


def only(one, other):
    """Describes the part of one response that the other lacks."""
    if one[0] == other[0] == "rows":
        return f"{one[2]}: {[row for row in one[1] if row not in other[1]]}"
    return str(one)


def replay(folder, servers, out):
    """Prints how many statements of each client agree, and writes the differences to a file."""
    counts, differ = {}, collections.OrderedDict()
    setup = (pathlib.Path(folder) / "setup.sql").read_text()
    for path in sorted(glob.glob(f"{folder}/recorded/*.log")):
        name = os.path.basename(path)[:-4]
        sides = []
        for server in servers:
            side = Sessions(server.fresh())
            for text in filter(str.strip, setup.split(";\n")):
                side.send("setup", text)
            sides.append(side)
        good = total = 0
        for process, text in statements(path):
            there, here = (side.send(process, text) for side in sides)
            total += 1
            if there == here or (there[0] == here[0] == "error" and there[1] == here[1]):
                good += 1
                continue
            kind = f"{here[1]} {here[2]}" if here[0] == "error" else f"other {here[0]}"
            differ.setdefault(re.sub(r'"[^"]*"', '"…"', kind), []).append((name, text, there, here))
        counts[name] = good, total
        print(f"{name:<20}{good:>5} of {total:>5}", flush=True)
    with open(out, "w") as file:
        for kind, cases in sorted(differ.items(), key=lambda d: -len({n for n, *_ in d[1]})):
            file.write(f"{len(cases):5} {kind}  [{', '.join(sorted({n for n, *_ in cases}))}]\n")
            texts = set()
            for name, text, there, here in cases:
                text = " ".join(text.split())
                if text in texts or (here[0] == "error" and len(texts) == 4):
                    continue
                texts.add(text)
                there, here = only(there, here), only(here, there)
                file.write(f"    {name}: {text[:1500]}\n")
                file.write(f"        PostgreSQL {there[:600]}\n        Weir       {here[:600]}\n")
    good, total = (sum(n) for n in zip(*counts.values()))
    print(f"{'all':<20}{good:>5} of {total:>5}\n\ndifferences: {out}")
