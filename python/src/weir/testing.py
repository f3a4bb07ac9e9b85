"""A throwaway network for tests and notebooks."""

import contextlib
import os
import socket
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Self, Unpack

from weir import errors
from weir._connection import Connection, Options, connect
from weir._keys import Key
from weir._sidecar import executable

__all__ = ["Network"]

_START_SECONDS = 120
_STOP_SECONDS = 30
_ATTEMPTS = 5  # another process may take a free port before the node does


class Network:
    """A new network with one validator, on free ports of the loopback interface.

    It runs from construction until `close`, the end of a `with` block or the end of the process.
    It has the newest protocol version, which may be a draft, unless `protocol` selects another
    that `weir dev --protocol` accepts.
    """

    url: str
    """The HTTP API."""
    pg_url: str
    """The PostgreSQL port, as a libpq URL."""
    genesis: Path
    """The trust root."""
    key: Key
    """The admin key of the role weir."""
    home: Path

    def __init__(self, *, protocol: int | None = None) -> None:
        self._pid = os.getpid()
        for left in reversed(range(_ATTEMPTS)):
            self._cleanup = contextlib.ExitStack()
            try:
                self._start(protocol)
                return
            except BaseException as error:
                self.close()
                taken = isinstance(error, errors.SidecarError) and "in use" in error.message
                if not (taken and left):
                    raise

    def connect(self, **options: Unpack[Options]) -> Connection:
        """Returns a connection that verifies, and signs as weir. Options override that."""
        defaults: Options = {"trust": self.genesis, "key": self.key, "home": self.home}
        return self._cleanup.enter_context(connect(self.url, **(defaults | options)))

    def close(self) -> None:
        """Closes the connections that `connect` has returned, and deletes the network."""
        if os.getpid() == self._pid:
            self._cleanup.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _start(self, protocol: int | None) -> None:
        self.home = Path(self._cleanup.enter_context(tempfile.TemporaryDirectory(prefix="weir-")))
        with socket.socket() as first, socket.socket() as second:
            first.bind(("127.0.0.1", 0))
            second.bind(("127.0.0.1", 0))
            pg, http = (f"127.0.0.1:{s.getsockname()[1]}" for s in (first, second))
        self.url, self.pg_url = f"http://{http}", f"postgresql://weir@{pg}/weir"
        command = [executable(), "dev", "--stop-at-eof", "--home", str(self.home)]
        command += ["--pg", pg, "--http", http]
        if protocol:
            command += ["--protocol", str(protocol)]
        log = self.home / "log"
        with log.open("wb") as output:
            node = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=output, stderr=output, start_new_session=True
            )
        self._cleanup.callback(_stop, node)
        deadline = time.monotonic() + _START_SECONDS
        while not self._ready():
            if node.poll() is not None or time.monotonic() > deadline:
                text = log.read_text(errors="replace")[-500:]
                raise errors.SidecarError("58000", f"weir dev has not started: {text}")
            time.sleep(0.02)
        self.genesis = self.home / "dev/config/genesis.json"
        self.key = Key.load("weir", home=self.home)

    def _ready(self) -> bool:
        with contextlib.suppress(errors.Error), connect(self.url, timeout=5) as con:
            return con.query("SELECT 1").height > 0
        return False


def _stop(node: subprocess.Popen[bytes]) -> None:
    with node:
        node.terminate()
        try:
            node.wait(_STOP_SECONDS)
        except subprocess.TimeoutExpired:
            node.kill()
