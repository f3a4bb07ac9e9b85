"""Changefeeds. The sidecar follows, reconnects and verifies; see light/sidecar/feed.go."""

import time
import weakref
from collections.abc import Mapping
from typing import Any, Self

import pyarrow as pa

from weir._result import Changes, read_table, warn
from weir._sidecar import Call, Sidecar


class Subscription:
    """An iterator over the blocks that change a relation. Create it with `Connection.subscribe`.

    No block is lost if a wait is interrupted or raises UnavailableError: iterate again. One thread
    at a time may iterate, and any thread may close it.
    """

    height: int | None
    """The height to pass as `after` to resume behind the changes returned so far. It is None until
    the snapshot has been returned."""
    schema: pa.Schema

    def __init__(self, sidecar: Sidecar, args: Mapping[str, Any], owner: object) -> None:
        self._sidecar, self._handle = sidecar, sidecar.new_handle()
        self._owner = owner  # the connection, which stops the sidecar when it is collected
        first, columns = sidecar.call("subscribe", args, handle=self._handle)
        self._release = weakref.finalize(self, sidecar.release, self._handle)
        self.height = None if args["snapshot"] else first["height"]
        self.schema = read_table(columns).schema
        self._verified = args["verify"]
        self._call: Call | None = None
        self._ready: Changes | None = None

    @property
    def closed(self) -> bool:
        """Whether the subscription has been closed, or has passed `until`."""
        return not self._release.alive

    def poll(self, timeout: float | None = None) -> Changes | None:
        """Returns the next block, or None after `timeout` seconds or at the end."""
        self._wait(timeout)
        return self._take()

    def close(self) -> None:
        self._release()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Changes:
        changes = self.poll()
        if changes is None:
            raise StopIteration
        return changes

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _wait(self, timeout: float | None) -> None:
        """Waits for a block, but leaves it to _take, so that a cancelled task cannot lose it."""
        deadline = None if timeout is None else time.monotonic() + timeout
        while self._ready is None and not self.closed:
            call = self._call = self._call or self._sidecar.start("next", handle=self._handle)
            left = None if deadline is None else max(deadline - time.monotonic(), 0)
            if not call.wait(left) or self.closed:
                return
            try:
                block, rows = call.reply()
            except Exception:
                self._call = None
                raise
            if block.get("complete"):
                self.close()
                return
            if rows:
                self._ready = Changes(read_table(rows), block, self._verified)
            elif self.height is not None:
                self.height = block["height"]
            self._call = None
            warn(block["notices"] or [])

    def _take(self) -> Changes | None:
        changes, self._ready = self._ready, None
        if changes is not None:
            self.height = changes.height
        return changes
