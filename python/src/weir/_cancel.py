"""Lets asyncio interrupt a blocking call that runs on another thread, as Ctrl-C would."""

import contextlib
import threading
from collections.abc import Callable, Iterator
from contextvars import ContextVar


class Cancelled(BaseException):
    """Unwinds a blocking call whose task has been cancelled."""


class Scope:
    """The cancellation state of one call."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._cancelled = False
        self._wake: Callable[[], object] | None = None

    def cancel(self) -> None:
        with self._lock:
            self._cancelled = True
            if self._wake:
                self._wake()

    def expect(self, wake: Callable[[], object] | None) -> None:
        """Sets the function that ends the current wait, unless the call is already cancelled."""
        with self._lock:
            self._wake = None if self._cancelled else wake
            if self._cancelled:
                raise Cancelled


current: ContextVar[Scope | None] = ContextVar("weir_scope", default=None)


@contextlib.contextmanager
def interruptible(wake: Callable[[], object]) -> Iterator[None]:
    """Marks a wait that `wake` can end from another thread."""
    scope = current.get()
    if scope is None:
        yield
        return
    scope.expect(wake)
    try:
        yield
    finally:
        scope.expect(None)


def sleep(seconds: float) -> None:
    cancelled = threading.Event()
    with interruptible(cancelled.set):
        cancelled.wait(seconds)
