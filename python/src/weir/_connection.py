"""The synchronous connection."""

import dataclasses
import json
import os
import re
import secrets
import sys
import threading
import urllib.parse
import weakref
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Self, TypedDict, Unpack

from weir import _call, _create, _models, _values, _views, errors
from weir._call import Outcome
from weir._database import address, split_url
from weir._frames import Frame
from weir._http import Node
from weir._keys import Key, StrPath, home_directory
from weir._lineage import Lineage
from weir._models import Model, ModelSource
from weir._result import Result, read_table, warn
from weir._sidecar import Sidecar
from weir._subscription import Subscription
from weir._trust import Trust, memory_limit, read_file, read_model, trust_root
from weir._values import Params
from weir._writer import OnInvalid, OnLate, Policy, Writer, WriteResult, close_writers

ARROW = "application/vnd.apache.arrow.stream"
DEFAULT_NAME = "python"
DEFAULT_URL = "http://127.0.0.1:9348"


class Options(TypedDict, total=False):
    """The keyword arguments of `connect`."""

    database: str | None
    trust: Trust | None
    key: Key | StrPath | None
    role: str | None
    token: StrPath | Mapping[str, StrPath] | None
    tls_ca: StrPath | None
    timeout: float
    home: StrPath | None
    max_memory_mib: int | None
    allow_stale: bool


@dataclasses.dataclass(frozen=True)
class Receipt:
    """The commit of a transaction."""

    height: int
    notices: list[str]


class Connection:
    """A client of one network. Threads may share it, and it survives a fork."""

    def __init__(
        self,
        url: str | Sequence[str] = DEFAULT_URL,
        *,
        database: str | None = None,
        trust: Trust | None = None,
        key: Key | StrPath | None = None,
        role: str | None = None,
        token: StrPath | Mapping[str, StrPath] | None = None,
        tls_ca: StrPath | None = None,
        timeout: float = 60,
        home: StrPath | None = None,
        max_memory_mib: int | None = None,
        allow_stale: bool = False,
    ) -> None:
        urls = [u.rstrip("/") for u in ([url] if isinstance(url, str) else url)]
        if not urls:
            raise errors.DataError("22023", "url must name at least one node")
        urls, self._database = address(urls, database)
        if self._database and len(urls) > 1 and trust is None:
            raise errors.DataError(
                "22023",
                "several nodes of a private database need a trust root, which shows whose they are",
                "Name only your organisation's node, or pass genesis.json as trust= to connect().",
            )
        if not 0 < timeout < 1e9:
            raise errors.DataError("22023", "timeout must be a positive number of seconds")
        if key is not None and not isinstance(key, Key):
            key = Key.load(key, home=home)
        tokens = _tokens(token, urls)
        ca = tls_ca or os.environ.get("WEIR_TLS_CA")
        ca = os.path.abspath(os.path.expanduser(ca)) if ca else None
        self._nodes = [Node(u, tokens.get(u), ca, timeout) for u in urls]
        self._settings = {
            "urls": urls,
            "tokens": tokens,
            "tls_ca": ca,
            "timeout": timeout,
            **(key._settings() if key else {}),
            "role": role or "weir",
            "search_path_of": role or ("weir" if key else ""),
            "trust": None if trust is None else trust_root(trust),
            "home": str(home_directory(home).absolute()),
            "max_memory_mib": memory_limit(max_memory_mib),
            "allow_stale": bool(allow_stale),
        }
        self._key = key
        self._closed = False
        self._reset()
        _connections.add(self)
        if self.verified:
            self._sidecar()  # reports an invalid trust root, and starts to follow the headers

    def _reset(self) -> None:
        self._lock = threading.Lock()
        self._child: Sidecar | None = None
        self._idle_sources: list[str] = []

    @property
    def verified(self) -> bool:
        """Whether the connection has a trust root, and so verifies everything that it reads."""
        return self._settings["trust"] is not None

    @property
    def database(self) -> str | None:
        """The name of the private database, or None for the shared one."""
        return self._database or None

    def query(
        self, sql: str, params: Params = (), *, latest: bool = True, linearizable: bool = False
    ) -> Result:
        """Runs a query, with `params` for $1, $2, ...

        With a trust root, the query runs on this machine over proven rows. It first waits for the
        proof of the node's newest state, unless `latest` is False. A `linearizable` query sees
        every write that any node has acknowledged.
        """
        path = self._path("/v1/query", linearizable="true" if linearizable else "")
        body = json.dumps({"sql": sql, "params": _values.texts(params)}).encode()
        stream: bytes | bytearray
        if self.verified:
            stream = self._sidecar().call("query", {"path": path, "latest": latest}, body).body
        else:
            stream = self._post(path, body, ARROW)
            if stream.startswith(b"{"):
                raise errors.NotSupportedError(
                    "0A000", "the node's release cannot answer as Arrow", "Upgrade the node."
                )
        return _result(stream, self.verified)

    def execute(self, sql: str, params: Params = ()) -> Receipt:
        """Signs statements as one transaction, and waits until it is committed."""
        return Receipt(**self._sidecar().call("execute", _values.statement(sql, params)).result)

    def call(
        self, procedure: str, args: Params = (), *, proof: bool = False, work: int | None = None
    ) -> Outcome:
        """Signs a call of a procedure, and waits until a block has executed it, exactly once.

        `procedure` is a name as in SQL. To choose among overloads, add the types, as in
        "pay(text, numeric)". An OUT parameter takes None. A rejection raises an error with an
        `outcome`. `proof` adds a proof file. `work` is what the call declares at first.
        """
        request = _call.arguments(procedure, args, work) | {"proof": proof}
        return _call.applied(self._sidecar().call("call", request), self.verified)

    def prepare_call(self, procedure: str, args: Params = (), *, work: int | None = None) -> bytes:
        """Signs a call without sending it. Save the request before `submit_call`, to resume."""
        request = _call.arguments(procedure, args, work)
        return bytes(self._sidecar().call("prepare_call", request).body)

    def submit_call(self, request: bytes, *, proof: bool = False) -> Outcome:
        """Is `call` for a request from `prepare_call`. Submitting it again repeats its outcome.

        SQLSTATE WE001 means that the request has expired without being applied.
        """
        if not isinstance(request, bytes) or not request:
            raise errors.DataError("22023", "request must be the bytes from prepare_call")
        reply = self._sidecar().call("call", {"proof": proof}, request)
        return _call.applied(reply, self.verified)

    def wait_for_view(self, name: str, *, timeout: float | None = None) -> None:
        """Waits until a view has read its existing inputs, after CREATE, OR REPLACE or RESUME.

        Raises OperationalError if it is suspended, and RequestTimeoutError after `timeout` seconds.
        """
        if not _views.wait(self.query, name, timeout):
            raise errors.RequestTimeoutError("57014", f"view {name} is still being backfilled")

    def prove(self, sql: str, params: Params = (), *, self_contained: bool = False) -> bytes:
        """Returns a proof file of a query's result, which anyone can check with `weir.verify`.

        If the query reads anything private, the validators attest the result, and the file has
        nothing else. A `self_contained` file has the rows that it reads, and their neighbours.
        """
        request = _values.statement(sql, params) | {"self_contained": self_contained}
        return bytes(self._sidecar().call("prove", request).body)

    def why(
        self, sql: str, params: Params = (), *, proof: bool = False, complete: bool = False
    ) -> Lineage:
        """Returns the input rows behind the rows of a materialized view that a query selects.

        With a trust root, the rows are recomputed on this machine and their signatures checked.
        `proof` adds a proof file. `complete` adds one that also proves that no input is missing.
        """
        path = self._path("/v1/why", proof="1" if proof else "", complete="1" if complete else "")
        body = json.dumps({"sql": sql, "params": _values.texts(params)}).encode()
        answer: bytes | bytearray
        if self.verified:
            answer = self._sidecar().call("query", {"path": path, "latest": True}, body).body
        else:
            answer = self._post(path, body, "application/json")
        lineage = Lineage(json.loads(answer))
        warn(_noteworthy(lineage.notices))
        return lineage

    def models(self) -> list[Model]:
        """Returns the models of the network, including those in training."""
        return [Model(*row) for row in self.query(_models.LIST_MODELS).rows]

    def import_model(
        self,
        name: str,
        model: ModelSource,
        *,
        examples: Any = None,
        predictions: Any = None,
        missing: float | None = None,
        unchecked: bool = False,
        replace: bool = False,
    ) -> Model:
        """Converts a model on this machine, checks it, uploads it, and creates it under `name`.

        `model` is a fitted model of scikit-learn, XGBoost or LightGBM, or the path or the bytes of
        a file of XGBoost, LightGBM, ONNX or Weir. `replace` overwrites a model of that name.

        Raises DataError, before anything is signed, if Weir and the library score a row
        differently. `examples` is a frame or an array of such rows. scikit-learn needs it. So does
        a library's file, with its `predictions`, unless `unchecked` waives the check. `missing` is
        a number that XGBoost treats like NULL: 0 after training on a sparse matrix, NaN for none.
        """
        args = {"name": _models.split_name(name), "replace": replace}
        source = read_model(model)
        file, notes = _models.convert(
            self._sidecar(), source, examples, predictions, missing, unchecked
        )
        warn(notes)
        version = self._sidecar().call("import_model", args, file).result["version"]
        # Other schemas may have a model of this name.
        same = [m for m in self.models() if m.version == version]
        return _models.find([m for m in same if m.owner == self._settings["role"]] or same, name)

    def wait_for_model(
        self,
        name: str,
        *,
        progress: Callable[[Model], object] | None = None,
        timeout: float | None = None,
    ) -> Model:
        """Waits until the validators have trained a model, and returns it.

        `progress` is called with the model at first, and whenever its state or passes change.
        Raises DataError if training fails, and RequestTimeoutError after `timeout` seconds.
        """
        return _models.wait(lambda: _models.find(self.models(), name), progress, timeout)

    def write(
        self,
        relation: str,
        frame: Frame,
        *,
        source: str | None = None,
        name: str = DEFAULT_NAME,
        replace: bool = False,
        on_invalid: OnInvalid = "fail",
        on_late: OnLate = "fail",
        final: bool = False,
        create: bool = False,
        primary_key: str | Sequence[str] = (),
    ) -> WriteResult:
        """Signs and writes a frame to a stream or a table, and waits until it is committed.

        `source` identifies the rows, for example by their file name. A later write with the same
        source, even after a crash, skips the rows that are committed. `name` is the producer for
        which the key is authorised. `replace` overwrites the rows of a table that have the same
        primary key. With `final`, the stream's watermark no longer waits for `name`.

        A row that a stream rejects ends the write with an error, unless `on_invalid` is "divert",
        which moves it to <stream>_rejected. Late rows are stored, but closed windows lack them, so
        they raise DataError unless `on_late` is "keep".

        Without a `source`, the write is atomic, and the frame must fit into one transaction.

        With `create`, a relation that does not exist is created with the frame's columns: as a
        table if there is a `primary_key`, and otherwise as a stream.
        """
        policy = Policy(replace, on_invalid, on_late)
        if primary_key and not create:
            raise errors.DataError("22023", "primary_key applies only with create=True")
        if create:
            frame = self._create(relation, frame, name, primary_key)
        if source is not None:
            return self._write(self._writer(relation, name, source, policy, True), frame, final)
        # Each source is a row of weir_positions, so sources without a name are used again.
        try:
            source = self._idle_sources.pop()
        except IndexError:
            source = _random_source()
        writer = self._writer(relation, name, source, policy, False, atomic=True)
        before = writer.position
        try:
            result = self._write(writer, frame, final)
        except errors.Error as error:
            if error.committed is not None:
                error.committed -= before
            raise
        self._idle_sources.append(source)
        return result

    def writer(
        self,
        relation: str,
        name: str | None = None,
        *,
        source: str | None = None,
        replace: bool = False,
        on_invalid: OnInvalid = "fail",
        on_late: OnLate = "fail",
    ) -> Writer:
        """Opens a writer for events and frames.

        With a `name` or a `source`, its `position` tells how many rows earlier runs have
        committed, and the rows that it is given follow those. Only one program at a time may use
        that name and source.
        """
        if source is None:
            source = name or _random_source()
        policy = Policy(replace, on_invalid, on_late)
        return self._writer(relation, name or DEFAULT_NAME, source, policy, False)

    def subscribe(
        self,
        relation_or_query: str,
        after: int | None = None,
        snapshot: bool = True,
        *,
        params: Params = (),
        until: int | None = None,
        verify: bool | None = None,
    ) -> Subscription:
        """Follows the changes of a relation, or of a query that filters and projects one.

        The first block holds the current rows, unless `snapshot` is False. With `after`, the
        subscription instead resumes behind that height. It ends after the height `until`. Changes
        are verified if the connection has a trust root, unless `verify` is False.
        """
        if verify and not self.verified:
            raise errors.ProgrammingError(
                "25006", "changes cannot be verified without a trust root", "Pass trust=."
            )
        if any(height is not None and height < 1 for height in (after, until)):
            raise errors.DataError("22023", "after and until must be heights of at least 1")
        args = _values.statement(relation_or_query, params) | {
            "after": after and int(after),
            "until": until and int(until),
            "snapshot": snapshot and after is None,
            "verify": self.verified if verify is None else verify,
        }
        return Subscription(self._sidecar(), args, self)

    def close(self) -> None:
        """Flushes the open writers, and ends the subscriptions and the child process."""
        try:
            close_writers(self)
        finally:
            self._shut_down()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<weir.Connection to {', '.join(node.url for node in self._nodes)}>"

    def _shut_down(self) -> None:
        with self._lock:
            self._closed, child = True, self._child
        for node in self._nodes:
            node.close()
        if child:
            child.close()

    def _check_open(self) -> None:
        if self._closed:
            raise errors.InterfaceError("08003", "the connection is closed")

    def _sidecar(self) -> Sidecar:
        with self._lock:
            self._check_open()
            if self._child is None or not self._child.alive:
                child = Sidecar()
                with child.closed_on_error():
                    child.call("connect", self._settings)
                # At exit, the writers still have to be flushed.
                weakref.finalize(self, child.stop).atexit = False
                self._child = child
            return self._child

    def _path(self, route: str, **options: str) -> str:
        """Adds the connection's options, and those given that are not empty, to a route."""
        options["search_path_of"] = str(self._settings["search_path_of"])
        options["max_lag"] = "0" if self._settings["allow_stale"] else ""
        return route + "?" + urllib.parse.urlencode({k: v for k, v in options.items() if v})

    def _post(self, path: str, body: bytes, accept: str) -> bytes:
        """Asks the nodes in turn, and stays with the one that answers."""
        self._check_open()
        nodes = self._nodes
        for i, node in enumerate(nodes[:-1]):
            try:
                return node.post(path, body, accept)
            except errors.UnavailableError:
                self._nodes = nodes[i + 1 :] + nodes[: i + 1]
        return nodes[-1].post(path, body, accept)

    def _create(self, relation: str, frame: Frame, name: str, key: str | Sequence[str]) -> Frame:
        """Creates a relation unless a write would find one, and returns the frame to write."""
        try:
            self._writer(relation, name, _random_source(), Policy(), False).abort()
        except errors.ProgrammingError as error:
            if error.sqlstate != "42P01":
                raise
        else:
            return frame
        sql, frame = _create.statement(relation, frame, [key] if isinstance(key, str) else key)
        self.execute(sql)
        return frame

    def _writer(
        self,
        relation: str,
        name: str,
        source: str,
        policy: Policy,
        replay: bool,
        *,
        atomic: bool = False,
    ) -> Writer:
        args = {"relation": relation, "name": name, "source": source, "atomic": atomic}
        return Writer(self._sidecar(), args | policy.args() | {"replay": replay}, self)

    @staticmethod
    def _write(writer: Writer, frame: Frame, final: bool) -> WriteResult:
        try:
            try:
                writer.write(frame)
            except Exception as error:
                # A reader may fail after some of its rows were queued. Settle those.
                if not (writer._closed or writer._skipped or writer._atomic):
                    writer.flush()
                if isinstance(error, errors.Error) and error.committed is None:
                    error.committed = writer.position
                raise
            return writer._flush(final)
        finally:
            writer.abort()


def connect(url: str | Sequence[str] = DEFAULT_URL, **options: Unpack[Options]) -> Connection:
    """Returns a connection to a network. Nodes are first contacted by the first request.

    url: the HTTP API of a node, or a list of several. With `trust`, the others serve as witnesses.
    database: the name of a private database; the shared one by default.
    trust: the path or the bytes of genesis.json, or "HEIGHT:HASH" of a header. With it, every row
        and every commit is verified on this machine, or the call raises.
    key: a `Key`, the path of a key file, or the name of a key in the home. It signs all writes.
    role: the role for which the key is registered; "weir" by default. Names without a schema are
        looked up in the schema of its organisation, and then in public.
    token: the API token for the first node, or the path of a file with it, or a dict by URL.
    tls_ca: a PEM file with the certificates to trust; $WEIR_TLS_CA or the system's by default.
    timeout: how many seconds a request, or a write without progress, may take; 60 by default.
    home: the directory with the keys and the newest verified header; ~/.weir by default.
    max_memory_mib: limits the rows held to verify `prove` and `why`; 2,048 MiB by default.
    allow_stale: accepts the rows of a node that lags or has halted, and of links that are behind.
    """
    return Connection(url, **options)


def _random_source() -> str:
    return f"python:{secrets.token_hex(12)}"


def _tokens(token: StrPath | Mapping[str, StrPath] | None, urls: list[str]) -> dict[str, str]:
    """Returns the token of each node. Another organisation's node must not see a token."""
    if token is None:
        return {}
    tokens: dict[str, str] = {}
    for url, given in (token if isinstance(token, Mapping) else {urls[0]: token}).items():
        if not isinstance(given, str) or os.path.isfile(os.path.expanduser(given)):
            given = read_file(given, "the token").decode(errors="replace")
        if not re.fullmatch(r"weir_[!-~]+|ey[\w-]+\.[\w-]+\.[\w-]+", given := given.strip()):
            raise errors.AuthorizationError(
                "28000", "token is neither a token (weir_... or a JWT) nor a file with one"
            )
        node = split_url(url)[0]  # its token holds in all of its databases
        tokens |= {u: given for u in urls if split_url(u)[0] == node}
    return tokens


def _result(stream: bytes | bytearray, verified: bool) -> Result:
    table = read_table(stream)
    metadata: dict[bytes, Any] = table.schema.metadata or {}
    try:
        height, notices = int(metadata[b"weir.height"]), json.loads(metadata[b"weir.notices"])
        notices = [str(notice) for notice in notices]
        if int(metadata[b"weir.rows"]) != table.num_rows:
            raise ValueError("rows are missing")
    except (KeyError, TypeError, ValueError) as error:
        raise errors.UnavailableError("08006", f"the node's answer is invalid: {error}") from error
    warn(_noteworthy(notices))
    return Result(table, height, verified, notices)


def _noteworthy(notices: list[str]) -> list[str]:
    # A single node never has a witness, so that notice would accompany every result.
    return [n for n in notices if not n.startswith("no other node has confirmed")]


_connections: weakref.WeakSet[Connection] = weakref.WeakSet()


def _after_fork() -> None:
    for connection in _connections:
        connection._reset()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_after_fork)
