"""Runs public test suites on PostgreSQL 15 and on Weir, and compares. scripts/suites starts it."""
import argparse
import collections
import contextlib
import fcntl
import hashlib
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tarfile
import time

import replay

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]

SQLALCHEMY = "2.1.9"
DJANGO = "5.2.20"
PGX = "v5.12.0"
PYTHON = ["psycopg[binary]==3.3.10", "pytest==9.2.0", f"sqlalchemy=={SQLALCHEMY}", f"django=={DJANGO}",
          "alembic==1.20.1", "flask==3.1.3"]
IBIS = ["ibis-framework[postgres,duckdb]==12.0.0", "sqlglot==28.10.1", "psycopg[binary]==3.3.10",
        "pandas==3.1.2", "pyarrow==26.0.1", "polars==2.2.0", "duckdb==2.0.1", "pytest==9.2.0",
        "pytest-mock==3.17.0", "pytest-snapshot==0.9.0", "filelock==4.2.11", "hypothesis==6.170.15",
        "pytz==2026.6"]
# The source archives of psycopg on PyPI lack its tests, so they come from Debian's stable release.
PSYCOPG, PSYCOPG_RELEASE = "3.2.6", "trixie"
PSYCOPG_PYTHON = [f"psycopg[binary]=={PSYCOPG}", "pytest==8.3.5", "anyio==4.9.0", "numpy==2.2.4"]
# The other files of Ibis' backend tests read data files, download examples, or run no query.
IBIS_FILES = ["aggregation", "api", "array", "asof_join", "binary", "client", "column", "conditionals",
              "dataframe_interchange", "dot_sql", "export", "expr_caching", "generic", "impure",
              "interactive", "join", "json", "map", "network", "numeric", "param", "set_ops", "string",
              "struct", "temporal", "udf", "uuid", "window"]

# Each part of a suite runs on a new database, and its results are cached separately.
PARTS = {
    "sqlalchemy": ["cte", "ddl", "dialect", "insert", "reflection", "results", "rowcount", "select",
                   "sequence", "table_via_select", "types", "unicode_ddl", "update_delete"],
    "pgx": [".", "pgconn", "pgxpool", "stdlib"],
    "pgtypes": ["pgtype", "pgtype/zeronull"],
    "django": ["basic", "transactions", "transaction_hooks", "get_or_create", "select_for_update",
               "schema", "backends", "introspection", "constraints", "bulk_create", "update", "delete",
               "aggregation", "many_to_many", "many_to_one", "lookup", "queries", "expressions",
               "annotations", "ordering", "sessions_tests"],
    "applications": ["alembic", "django", "gorm", "node"],
    "ibis": ["backends"],
    "psycopg": ["types", "pq", "cursor", "copy", "other"],
}


def call(*command, **more):
    subprocess.run([str(c) for c in command], check=True, **more)


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


def stop(process):
    """Stops a process that leads a process group, together with its children."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGINT)
    try:
        process.wait(20)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def psql(port, database, text):
    """Runs statements and ignores errors, which show up in the tests that depend on them."""
    subprocess.run(["psql", "-qX", "-h", "127.0.0.1", "-p", str(port), "-U", "weir", "-d", database,
                    "-c", text], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class Postgres:
    """A private PostgreSQL 15 instance, with a new database for each part of a suite."""

    name = "postgres"

    def __init__(self, work, settings=("fsync=off", "jit=off", "max_prepared_transactions=10")):
        self.settings = settings
        found = [pathlib.Path(d) for d in os.environ["PATH"].split(":") + ["/usr/lib/postgresql/15/bin"]]
        self.bin = next((d for d in found if (d / "initdb").exists()), None)
        if self.bin is None:
            sys.exit("suites: PostgreSQL 15 is not installed: run scripts/peers")
        self.data = work / "postgres"
        self.process = None
        self.work = work

    def identity(self):
        return subprocess.check_output([self.bin / "postgres", "--version"], text=True).strip()

    def _start(self):
        # PostgreSQL refuses to run as root.
        user = {"user": "nobody", "group": "nogroup", "extra_groups": []} if os.getuid() == 0 else {}
        shutil.rmtree(self.data, ignore_errors=True)
        self.data.mkdir()
        if user:
            shutil.chown(self.data, "nobody", "nogroup")
        call(self.bin / "initdb", "-D", self.data, "-U", "weir", "-A", "trust", "--locale=C.UTF-8",
             "--encoding=UTF8", "--no-sync", stdout=subprocess.DEVNULL, cwd="/", **user)
        self.port = free_port()
        log = open(self.work / "postgres.log", "w")
        self.process = subprocess.Popen(
            [self.bin / "postgres", "-D", self.data, "-p", str(self.port), "-k", "",
             "-c", "listen_addresses=127.0.0.1", "-c", "timezone=UTC", *(f"--{s}" for s in self.settings)],
            stdout=log, stderr=log, cwd="/", start_new_session=True, **user)
        wait_for(self.port, self.process, log.name)

    def fresh(self):
        if self.process is None:
            self._start()
        psql(self.port, "postgres", "DROP DATABASE IF EXISTS weir WITH (FORCE)")
        psql(self.port, "postgres", "CREATE DATABASE weir")
        return self.port

    def close(self):
        if self.process:
            stop(self.process)


class Weir:
    """`weir dev` with a new network for each part of a suite."""

    name = "weir"

    def __init__(self, work, program):
        self.work, self.program, self.process = work, program, None

    def identity(self):
        return hashlib.sha256(self.program.read_bytes()).hexdigest()

    def fresh(self):
        self.close()
        self.port, self.http_port = free_port(), free_port()
        log = open(self.work / "weir.log", "w")
        self.process = subprocess.Popen(
            [self.program, "dev", "--fresh", "--home", self.work / "home", "--pg", f"127.0.0.1:{self.port}",
             "--http", f"127.0.0.1:{self.http_port}"],
            stdout=log, stderr=log, stdin=subprocess.DEVNULL, start_new_session=True)
        wait_for(self.port, self.process, log.name)
        return self.port

    def close(self):
        if self.process:
            stop(self.process)
        self.process = None


def wait_for(port, process, log):
    """Waits until a server answers a query."""
    ask = ["psql", "-qX", "-h", "127.0.0.1", "-p", str(port), "-U", "weir", "-c", "SELECT 1"]
    for database in ["weir", "postgres"] * 300:
        if process.poll() is not None:
            sys.exit(f"suites: a server exited, see {log}")
        if subprocess.run([*ask, database], capture_output=True).returncode == 0:
            return
        time.sleep(0.2)
    sys.exit(f"suites: a server is not responding, see {log}")


class Suites:
    """Installs and runs the suites in the work directory."""

    def __init__(self, work):
        self.work = work
        self.python = work / "python" / "bin" / "python"

    def install_python(self):
        marker = self.work / "python" / "installed"
        wanted = "\n".join(PYTHON)
        if marker.exists() and marker.read_text() == wanted:
            return
        call(sys.executable, "-m", "venv", "--clear", self.work / "python")
        call(self.python, "-m", "pip", "install", "-q", *PYTHON)
        # Wheels lack some or all of the test files, so download the source archives.
        for name, version in (("sqlalchemy", SQLALCHEMY), ("django", DJANGO)):
            call(self.python, "-m", "pip", "download", "-q", "--no-deps", "--no-binary", name,
                 "-d", self.work, f"{name}=={version}", env=os.environ | {"DISABLE_SQLALCHEMY_CEXT": "1"})
            with tarfile.open(self.work / f"{name}-{version}.tar.gz") as archive:
                archive.extractall(self.work, filter="data")
        tests = self.work / f"sqlalchemy-{SQLALCHEMY}" / "test" / "dialect"
        for part in PARTS["sqlalchemy"]:
            (tests / f"test_suite_{part}.py").write_text(
                f"from sqlalchemy.testing.suite.test_{part} import *  # noqa\n")
        marker.write_text(wanted)

    def install_pgx(self):
        self.pgx = self.work / f"pgx-{PGX}"
        if (self.pgx / "installed").exists():
            return
        found = json.loads(subprocess.check_output(
            ["go", "mod", "download", "-json", f"github.com/jackc/pgx/v5@{PGX}"], cwd=ROOT))
        shutil.rmtree(self.pgx, ignore_errors=True)
        shutil.copytree(found["Dir"], self.pgx)
        call("chmod", "-R", "u+w", self.pgx)
        for part in PARTS["pgx"] + PARTS["pgtypes"]:
            call("go", "test", "-c", "-vet=off", "-o", self.pgx / part / "suite.test", "./" + part,
                 cwd=self.pgx, env=os.environ | {"CGO_ENABLED": "0", "GOFLAGS": "-trimpath -mod=mod"})
        (self.pgx / "installed").touch()

    def install_applications(self):
        """Copies the small web applications and builds them."""
        self.install_python()
        shutil.copytree(HERE.parent / "testdata/applications", self.work / "applications", dirs_exist_ok=True)
        call("npm", "install", "--silent", "--no-fund", "--no-audit", cwd=self.work / "applications/node")
        call("go", "build", "-o", "notes", ".", cwd=self.work / "applications/gorm",
             env=os.environ | {"CGO_ENABLED": "0", "GOFLAGS": "-trimpath"})

    def install_ibis(self):
        folder = self.work / "ibis"
        marker, wanted = folder / "installed", "\n".join(IBIS)
        if not marker.exists() or marker.read_text() != wanted:
            call(sys.executable, "-m", "venv", "--clear", folder)
            call(folder / "bin/pip", "install", "-q", "--no-compile", *IBIS)
            marker.write_text(wanted)
        # Register the backend of this checkout without building its wheel.
        self.ibis_packages = next(folder.glob("lib/*/site-packages"))
        (self.ibis_packages / "weir.pth").write_text(f"{ROOT / 'python/src'}\n")
        metadata = self.ibis_packages / "weir_sql-0.dist-info"
        metadata.mkdir(exist_ok=True)
        (metadata / "METADATA").write_text("Name: weir-sql\nVersion: 0\n")
        (metadata / "entry_points.txt").write_text("[ibis.backends]\nweir = weir.ibis\n")

    def install_psycopg(self):
        folder = self.work / "psycopg"
        marker, wanted = folder / "installed", "\n".join(PSYCOPG_PYTHON)
        if marker.exists() and marker.read_text() == wanted:
            return
        call(sys.executable, "-m", "venv", "--clear", folder)
        call(folder / "bin/pip", "install", "-q", "--no-compile", *PSYCOPG_PYTHON)
        # A private state of apt, with the machine's own mirror, leaves the system's untouched.
        mirrors = subprocess.check_output(
            ["apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI)"], text=True)
        mirror = next(m for m in mirrors.split() if m.endswith("/debian/"))
        (folder / "lists/partial").mkdir(parents=True)
        (folder / "sources.list").write_text(
            f"deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] {mirror} {PSYCOPG_RELEASE} main\n")
        apt = ["apt-get", "-qq", f"-oDir::Etc::SourceList={folder}/sources.list", "-oDir::Etc::SourceParts=-",
               f"-oDir::State::Lists={folder}/lists", f"-oDir::Cache={folder}"]
        call(*apt, "update")
        call(*apt, "source", "--download-only", "psycopg3", cwd=folder)
        (folder / "source").mkdir()
        call("tar", "xf", f"../psycopg3_{PSYCOPG}.orig.tar.xz", "--strip-components=1", "--wildcards",
             "--no-wildcards-match-slash", "*/tests", "*/pyproject.toml", cwd=folder / "source")
        marker.write_text(wanted)

    def install(self, name):
        {"pgx": self.install_pgx, "pgtypes": self.install_pgx, "ibis": self.install_ibis,
         "applications": self.install_applications, "psycopg": self.install_psycopg}.get(name, self.install_python)()

    def run(self, name, part, server, out, seconds):
        port = server.fresh()
        env = os.environ | {
            "PGHOST": "127.0.0.1", "PGPORT": str(port), "PGUSER": "weir", "PGDATABASE": "weir",
            "PGSSLMODE": "disable", "PYTHONPATH": str(HERE), "PYTHONDONTWRITEBYTECODE": "1",
            "SUITES_OUTCOMES": str(out),
        }
        deadline = time.monotonic() + seconds
        getattr(self, "_" + {"pgtypes": "pgx"}.get(name, name))(part, server, out, env, deadline)

    def _limited(self, command, cwd, env, deadline, log):
        """Runs a command until the deadline, with its output in a file."""
        with open(log, "ab") as to:
            process = subprocess.Popen([str(c) for c in command], cwd=cwd, env=env, stdout=to, stderr=to,
                                       stdin=subprocess.DEVNULL, start_new_session=True)
            try:
                process.wait(max(1, deadline - time.monotonic()))
            except subprocess.TimeoutExpired:
                print(f"    stopped at the time limit, see {log}")
            finally:
                stop(process)

    def _sqlalchemy(self, part, server, out, env, deadline):
        for schema in ("test_schema", "test_schema_2"):
            psql(server.port, "weir", f"CREATE SCHEMA {schema}")
        uri = f"postgresql+psycopg://weir@127.0.0.1:{env['PGPORT']}/weir"
        self._limited([self.python, "-m", "pytest", "-p", "suites_pytest", "-p", "no:cacheprovider", "-q",
                       "--tb=no", "--maxfail=100000", f"test/dialect/test_suite_{part}.py", "--dburi", uri],
                      self.work / f"sqlalchemy-{SQLALCHEMY}", env, deadline, out.with_suffix(".log"))

    def _ibis(self, part, server, out, env, deadline):
        if server.name == "weir":
            env |= {"WEIR_BINARY": str(server.program), "SUITES_WEIR_URL": f"http://127.0.0.1:{server.http_port}",
                    "SUITES_WEIR_KEY": str(self.work / "home/dev/keys/weir.json")}
        self._limited([self.work / "ibis/bin/python", "-m", "pytest", "-p", "suites_pytest", "-p", "suites_ibis",
                       "-p", "no:cacheprovider", "-q", "--tb=no", "--disable-warnings", "--rootdir=.",
                       "--confcutdir=../..", *(f"test_{name}.py" for name in IBIS_FILES)],
                      self.ibis_packages / "ibis/backends/tests", env, deadline, out.with_suffix(".log"))

    def _psycopg(self, part, server, out, env, deadline):
        source = self.work / "psycopg/source"
        files = [source / "tests" / part] if part in ("types", "pq") else [
            file for file in sorted(source.glob("tests/test_*.py"))
            if next((p for p in ("cursor", "copy") if file.name.startswith(f"test_{p}")), "other") == part]
        env |= {"PSYCOPG_TEST_DSN": f"host=127.0.0.1 port={server.port} user=weir dbname=weir",
                "SUITES_LEFT_OUT": "|".join(p.pattern for suite, p in left_out() if suite == "psycopg")}
        self._limited([self.work / "psycopg/bin/python", "-m", "pytest", "-p", "suites_pytest",
                       "-p", "suites_psycopg", "--cache-clear", "-q", "--tb=no",
                       "--continue-on-collection-errors", *files],
                      source, env, deadline, out.with_suffix(".log"))

    def _django(self, part, server, out, env, deadline):
        self._limited([self.python, "runtests.py", "--settings=suites_django", "--keepdb", "--noinput",
                       "--parallel=1", part],
                      self.work / f"django-{DJANGO}" / "tests", env, deadline, out.with_suffix(".log"))

    def _applications(self, part, server, out, env, deadline):
        port, folder = free_port(), self.work / "applications" / part
        env = env | {"PORT": str(port), "PATH": f"{self.python.parent}:{env['PATH']}",
                     "DATABASE_URL": f"postgresql+psycopg://weir@127.0.0.1:{env['PGPORT']}/weir"}
        log = open(out.with_suffix(".log"), "w+")
        process = subprocess.Popen(["./start"], cwd=folder, env=env, stdout=log, stderr=log,
                                   stdin=subprocess.DEVNULL, start_new_session=True)
        try:
            started = False
            while not started and process.poll() is None and time.monotonic() < deadline:
                time.sleep(0.1)
                with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
                    started = True
            line = {"test": "migrate and start", "outcome": "pass" if started else "fail"}
            if not started:
                log.seek(0)
                line |= database_message(log.read())
            with open(out, "a") as to:
                to.write(json.dumps(line) + "\n")
            if started:
                with open(out, "a") as to:
                    call(self.python, folder.parent / "visit.py", f"http://127.0.0.1:{port}", stdout=to)
        finally:
            stop(process)

    def _pgx(self, part, server, out, env, deadline):
        for text in ("CREATE EXTENSION hstore", "CREATE EXTENSION ltree",
                     "CREATE DOMAIN uint64 AS numeric(20,0)", "CREATE USER postgres SUPERUSER"):
            psql(server.port, "weir", text)
        address = f"host=127.0.0.1 port={env['PGPORT']} user=weir dbname=weir sslmode=disable"
        env |= {"PGX_TEST_DATABASE": address, "PGX_TEST_TCP_CONN_STRING": address}
        log = out.with_suffix(".log")
        done, unwanted = {}, [p.pattern for suite, p in left_out() if suite == "pgx"]
        # A hanging test ends the whole process, so run the remaining tests in a new one.
        while time.monotonic() < deadline:
            log.write_bytes(b"")
            skip = "|".join([*unwanted, *sorted(f"^{t}$" for t in done if "/" not in t)])
            self._limited(["go", "tool", "test2json", "./suite.test", "-test.v=test2json", "-test.timeout=90s",
                           "-test.parallel=4", "-test.skip", skip],
                          self.pgx / part, env, deadline, log)
            new = go_outcomes(log)
            done |= new
            if not new or not any(line["outcome"] == "hang" for line in new.values()):
                break
        with open(out, "a") as to:
            to.writelines(json.dumps(line) + "\n" for line in done.values())


def go_outcomes(log):
    """Parses the output of test2json into a dictionary from test names to outcomes."""
    texts, outcomes, begun, late = collections.defaultdict(str), {}, set(), set()
    for line in log.read_text(errors="replace").splitlines():
        with contextlib.suppress(ValueError):
            event = json.loads(line)
            test, action = event.get("Test"), event["Action"]
            if not test:
                continue
            if action == "run":
                begun.add(test)
            elif action == "output":
                texts[test] += event["Output"]
                late.update(re.findall(r"^\t\t(Test\S+) \(\d", event["Output"]))  # running at the timeout
            elif action in ("pass", "fail", "skip"):
                outcomes[test] = action
    lines = {}
    for test in begun:
        if late and test not in outcomes and test not in late:
            continue  # it had not started yet, and runs in the next process
        outcome, text = outcomes.get(test, "hang"), texts[test]
        if "panic: test timed out" in text:
            outcome = "hang"
        line = lines[test] = {"test": test, "outcome": outcome}
        if outcome not in ("pass", "skip"):
            line |= go_message(text)
    return lines


def database_message(text):
    """Returns the server error in a program's output, or else the last line."""
    found = re.search(r"(?:.*(?:ERROR|FATAL): )?(.*?) \(SQLSTATE (\w{5})\)", text)
    if found:
        return {"message": found[1], "sqlstate": found[2], "text": text[-3000:]}
    found = re.findall(r"psycopg\.errors\.\w+\)? ?:? ?(.*)", text)
    return {"message": (found or text.strip().splitlines() or ["no output"])[-1][:300], "text": text[-3000:]}


def go_message(text):
    if "(SQLSTATE " in text:
        return database_message(text)
    error = re.search(r"Error:\s+(.*(?:\n\s+\S.*){0,3})|_test\.go:\d+: (.*)|panic: (.*)", text)
    message = next((g for g in error.groups() if g), "") if error else "did not finish"
    return {"message": re.sub(r"\s+", " ", message)[:300], "text": text[-3000:]}


def read(path):
    """Reads the outcomes of a part, by test name. A test with subtests is represented only by those, and
    temporary directories are removed from names."""
    lines = {}
    with contextlib.suppress(FileNotFoundError):
        for text in path.read_text().splitlines():
            line = json.loads(text)
            lines[re.sub(r"/tmp/\w+?\d+/\d+/", "/tmp/", line["test"])] = line
    parents = {test[:i] for test in lines for i, c in enumerate(test) if c == "/" and "::" not in test}
    return {test: line for test, line in lines.items() if test not in parents}


def left_out():
    lines = [line.split(None, 2) for line in (HERE / "left_out.txt").read_text().splitlines()
             if line.strip() and not line.startswith("#")]
    return [(suite, re.compile(pattern)) for suite, pattern, _ in lines]


def compare(results, names):
    """Prints the table, and writes the tests that fail only on Weir, most frequent cause first."""
    excluded = left_out()
    print(f"{'suite':<12}{'PostgreSQL 15':>14}{'Weir':>8}{'share':>9}")
    causes = collections.defaultdict(list)
    for name in names:
        passed = both = 0
        for part in PARTS[name]:
            file = part.replace("/", "_").replace(".", "root") + ".jsonl"
            there, here = read(results / "postgres" / name / file), read(results / "weir" / name / file)
            for test, line in there.items():
                if line["outcome"] != "pass" or any(s == name and p.search(test) for s, p in excluded):
                    continue
                passed += 1
                mine = here.get(test, {"outcome": "none", "message": "did not run"})
                if mine["outcome"] == "pass":
                    both += 1
                    continue
                message = mine.get("message") or mine["outcome"]
                kind = re.sub(r'"[^"]*"', '"…"', re.sub(r"\d+", "N", message))[:160]
                causes[mine.get("sqlstate", "-----"), kind].append((name, part, test, mine))
        print(f"{name:<12}{passed:>14}{both:>8}{both / max(passed, 1):>9.1%}")
    with open(results / "failures.txt", "w") as out:
        for (state, kind), tests in sorted(causes.items(), key=lambda c: (-len(c[1]), c[0])):
            where = collections.Counter(name for name, *_ in tests)
            out.write(f"{len(tests):5} {state} {kind}  [{', '.join(f'{k} {n}' for k, n in where.items())}]\n")
            for name, part, test, mine in tests[:3]:
                out.write(f"        {name} {part} {test}: {mine.get('message', '')[:200]!r}\n")
    print(f"\nfailures only on Weir, by cause: {results / 'failures.txt'}")


def main():
    options = argparse.ArgumentParser(prog="scripts/suites", description=__doc__)
    options.add_argument("names", nargs="*", metavar="NAME", help=", ".join(PARTS))
    options.add_argument("--weir", type=pathlib.Path, help="use this weir executable instead of building one")
    options.add_argument("--dir", type=pathlib.Path, default=pathlib.Path.home() / ".cache/weir-suites",
                         help="where suites, servers and results are kept (default %(default)s)")
    options.add_argument("--part", action="append", help="only this part of a suite; may be repeated")
    options.add_argument("--replay", metavar="FOLDER", help="send recorded statements instead: see replay.py")
    options.add_argument("--on", choices=["postgres", "weir"], help="run on this server only")
    options.add_argument("--minutes", type=float, default=10, help="time limit per part (default %(default)s)")
    options.add_argument("--table", action="store_true", help="print the cached results without running anything")
    chosen = options.parse_args()
    names = chosen.names or list(PARTS)
    if unknown := set(names) - set(PARTS):
        options.error(f"no suite {', '.join(unknown)}: there are {', '.join(PARTS)}")
    work = chosen.dir.resolve()
    results = work / "results"
    results.mkdir(parents=True, exist_ok=True)
    lock = open(work / "lock", "w")
    if not chosen.table:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit(f"suites: another run uses {work}: wait for it, or give another --dir")
    if chosen.replay:
        return replay_all(chosen, work)
    if not chosen.table:
        run(chosen, names, work, results)
    compare(results, names)


def built(chosen, work):
    if chosen.weir:
        return chosen.weir.resolve()
    call("go", "build", "-trimpath", "-o", work / "weir", "./cmd/weir", cwd=ROOT,
         env=os.environ | {"CGO_ENABLED": "0"})
    return work / "weir"


def replay_all(chosen, work):
    suites = Suites(work)
    suites.install_python()
    if pathlib.Path(sys.prefix) != work / "python":  # the virtual environment has psycopg
        os.execv(suites.python, [str(suites.python), *sys.argv])
    servers = Postgres(work), Weir(work, built(chosen, work))
    try:
        replay.replay(chosen.replay, servers, work / "results" / "replay.txt")
    finally:
        for server in servers:
            server.close()


def run(chosen, names, work, results):
    program = built(chosen, work)
    suites = Suites(work)
    for name in names:
        suites.install(name)
    for server in (Postgres(work), Weir(work, program)):
        if chosen.on not in (None, server.name):
            continue
        folder = results / server.name
        identity = folder / "identity"
        if not identity.exists() or identity.read_text() != server.identity():
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            identity.write_text(server.identity())
        try:
            for name in names:
                for part in PARTS[name]:
                    if chosen.part and part not in chosen.part:
                        continue
                    out = folder / name / (part.replace("/", "_").replace(".", "root") + ".jsonl")
                    if out.exists():
                        continue
                    out.parent.mkdir(exist_ok=True)
                    began, running = time.monotonic(), out.with_suffix(".running")
                    running.unlink(missing_ok=True)
                    print(f"{server.name}: {name} {part}", flush=True)
                    suites.run(name, part, server, running, chosen.minutes * 60)
                    running.touch()
                    running.rename(out)
                    count = collections.Counter(line["outcome"] for line in read(out).values())
                    print(f"    {dict(count)} in {time.monotonic() - began:.0f} s", flush=True)
        finally:
            server.close()


if __name__ == "__main__":
    main()
