"""The child process that signs and verifies. light/sidecar/doc.go describes the protocol."""

import contextlib
import itertools
import json
import os
import queue
import struct
import subprocess
import sys
import tempfile
import threading
import weakref
from collections.abc import Iterator, Mapping
from io import FileIO
from pathlib import Path
from typing import Any, NamedTuple, Self, cast

from weir import _cancel, errors

VERSION = 1
MAX_REQUEST_BYTES = 1 << 30
_SIZES = struct.Struct("<IQ")
_EXIT_SECONDS = 5


def executable() -> str:
    """Returns the path of the weir executable."""
    name = "weir.exe" if sys.platform == "win32" else "weir"
    path = os.environ.get("WEIR_BINARY") or str(Path(__file__).parent / "bin" / name)
    if not os.path.isfile(path):
        raise errors.SidecarError(
            "58P01",
            f"the weir executable {path} does not exist",
            "Install the package with pip, or set WEIR_BINARY to the path of weir.",
        )
    return path


class Reply(NamedTuple):
    result: Any
    body: bytearray


class Call:
    """A request that has been sent. An interrupted wait for it can be repeated."""

    def __init__(self, number: int) -> None:
        self.number = number
        self._outcome: Reply | errors.Error | None = None
        self._wakeups: queue.SimpleQueue[None] = queue.SimpleQueue()

    def finish(self, outcome: Reply | errors.Error) -> None:
        self._outcome = outcome
        self._wakeups.put(None)

    def wait(self, timeout: float | None = None) -> bool:
        """Reports whether the reply has arrived, after waiting up to `timeout` seconds."""
        while self._outcome is None:
            # Windows delivers Ctrl-C only between waits.
            sliced = timeout is None and sys.platform == "win32"
            try:
                with _cancel.interruptible(lambda: self._wakeups.put(None)):
                    self._wakeups.get(timeout=0.2 if sliced else timeout)
            except queue.Empty:
                if not sliced:
                    return False
        return True

    def reply(self) -> Reply:
        self.wait()
        if isinstance(self._outcome, errors.Error):
            raise self._outcome
        return cast(Reply, self._outcome)


class Sidecar:
    """A running child process. Any number of threads may call it.

    Two threads own the pipes, so that Ctrl-C never interrupts the transfer of a frame.
    """

    def __init__(self) -> None:
        self._log = tempfile.TemporaryFile()  # noqa: SIM115 (it lives as long as the process)
        try:
            # In a session of its own the child does not receive the terminal's Ctrl-C. It exits
            # when its input ends, however the parent ends.
            self.process = subprocess.Popen(
                [executable(), "sidecar"],
                bufsize=0,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=self._log,
                start_new_session=True,
                creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
            )
        except BaseException as error:
            self._log.close()
            if isinstance(error, OSError):
                raise errors.SidecarError("58000", f"cannot start weir: {error}") from error
            raise
        self._input = cast(FileIO, self.process.stdin)
        self._output = cast(FileIO, self.process.stdout)
        self._numbers = itertools.count(1)
        self._frames: queue.SimpleQueue[tuple[bytes, memoryview] | None] = queue.SimpleQueue()
        self._lock = threading.Lock()
        self._calls: dict[int, Call] = {}
        self._ended: dict[str, str] | None = None  # why no more calls are possible
        self.inherited = False
        _running.add(self)
        threading.Thread(target=self._send_frames, name="weir-send", daemon=True).start()
        self._receiver = threading.Thread(target=self._receive, name="weir-receive", daemon=True)
        self._receiver.start()
        with self.closed_on_error():
            if self.call("hello").result["version"] != VERSION:
                raise errors.SidecarError(
                    "58000", f"{executable()} belongs to another release", "Unset WEIR_BINARY."
                )

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @contextlib.contextmanager
    def closed_on_error(self) -> Iterator[None]:
        try:
            yield
        except BaseException:
            self.close()
            raise

    @property
    def alive(self) -> bool:
        return self._ended is None

    def new_handle(self) -> int:
        return next(self._numbers)

    def start(
        self, op: str, args: Mapping[str, Any] | None = None, body: Any = b"", handle: int = 0
    ) -> Call:
        """Sends a request. `body` is any buffer."""
        call, view = Call(next(self._numbers)), memoryview(body).cast("B")
        header = json.dumps({"id": call.number, "op": op, "handle": handle, "args": args or {}})
        if max(len(header), len(view)) > MAX_REQUEST_BYTES:
            raise errors.OperationalError(
                "54000", f"a request exceeds the fixed limit of {MAX_REQUEST_BYTES >> 20} MiB"
            )
        with self._lock:
            if self._ended:
                raise self._error()
            self._calls[call.number] = call
        self._frames.put((header.encode(), view))
        return call

    def call(
        self, op: str, args: Mapping[str, Any] | None = None, body: Any = b"", handle: int = 0
    ) -> Reply:
        """Sends a request and waits for its reply. An interruption cancels the request."""
        call = self.start(op, args, body, handle)
        try:
            call.wait()
        except BaseException:
            self._frames.put((b'{"op": "cancel", "id": %d}' % call.number, memoryview(b"")))
            raise
        return call.reply()

    def release(self, handle: int) -> None:
        """Closes a writer or a feed without waiting. It is safe to call in a finalizer."""
        if self.alive:
            self._frames.put((b'{"op": "close", "handle": %d}' % handle, memoryview(b"")))

    def stop(self) -> None:
        """Makes the process exit, without waiting. It is safe to call in a finalizer."""
        self._ended = self._ended or {"sqlstate": "08003", "message": "the connection is closed"}
        self._frames.put(None)

    def close(self) -> None:
        if self.inherited:
            return
        self.stop()
        self._receiver.join(_EXIT_SECONDS)
        if self._receiver.is_alive():
            self.process.kill()
            self._receiver.join()

    def _error(self) -> errors.Error:
        ended = self._ended or {}
        if ended["sqlstate"] == "58000":
            return errors.SidecarError("58000", ended["message"], ended["hint"])
        return errors.from_json(ended)

    def _send_frames(self) -> None:
        with contextlib.suppress(OSError), self._input:  # the receiver reports a dead child
            while frame := self._frames.get():
                header, body = frame
                for part in memoryview(_SIZES.pack(len(header), len(body)) + header), body:
                    while part:
                        part = part[self._input.write(part) :]
                del frame, body, part

    def _read(self, size: int) -> bytearray:
        data = bytearray(size)
        rest = memoryview(data)
        while rest:
            count = self._output.readinto(rest)
            if not count:
                raise EOFError
            rest = rest[count:]
        return data

    def _deliver(self) -> None:
        header_size, body_size = _SIZES.unpack(self._read(_SIZES.size))
        if header_size > MAX_REQUEST_BYTES:
            raise ValueError("the output is not a frame")
        header, body = json.loads(self._read(header_size)), self._read(body_size)
        with self._lock:
            call = self._calls.pop(header["id"], None)
        if call:
            failed = header.get("error")
            call.finish(errors.from_json(failed) if failed else Reply(header["result"], body))

    def _receive(self) -> None:
        try:
            while True:
                self._deliver()
        except EOFError:
            pass
        except (OSError, ValueError, MemoryError):
            self.process.kill()
        self._frames.put(None)
        status = self.process.wait()
        with self._output, self._log:
            self._log.seek(0)
            output = " ".join(self._log.read(500).decode(errors="replace").split())
        with self._lock:
            self._ended = self._ended or {
                "sqlstate": "58000",
                "message": f"the weir process has exited with status {status}"
                + (f": {output}" if output else ""),
                "hint": "The next call on the connection starts a new one. "
                "A write that was under way may have been committed in part.",
            }
            calls, self._calls = self._calls, {}
        for call in calls.values():
            call.finish(self._error())

    def _disown(self) -> None:
        """Runs after a fork in the new process, whose copies of the pipes would keep the child
        alive, and which has neither of the threads."""
        self.inherited, self._lock = True, threading.Lock()
        self._ended = {
            "sqlstate": "08003",
            "message": "this writer or subscription belongs to the process that opened it",
        }
        self.process.returncode = 0  # only the parent can wait for it
        self._input.close()
        self._output.close()
        for call in self._calls.values():
            call.finish(self._error())


_running: weakref.WeakSet[Sidecar] = weakref.WeakSet()


def _after_fork() -> None:
    for sidecar in _running:
        sidecar._disown()
    _running.clear()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_after_fork)
