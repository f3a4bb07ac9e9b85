"""Writes the outcome of each test as a line of JSON, from within pytest and from within Django's runner.

A test that takes longer than SUITES_TEST_SECONDS fails, and the next one runs.
"""
import json
import os
import signal

_out = open(os.environ["SUITES_OUTCOMES"], "a", buffering=1)
_seconds = int(os.environ.get("SUITES_TEST_SECONDS", "60"))


class TooLong(BaseException):
    """A test has timed out. It derives from BaseException, so that `except Exception` cannot swallow it."""


def _on_timeout(signum, frame):
    raise TooLong(f"timed out after {_seconds} s")


signal.signal(signal.SIGALRM, _on_timeout)


def begin():
    # Repeat every five seconds, in case the suite also blocks in a `finally` clause.
    signal.setitimer(signal.ITIMER_REAL, _seconds, 5)


def end():
    signal.setitimer(signal.ITIMER_REAL, 0)


def _server_error(error):
    """Returns the server error that an ORM has wrapped, or None."""
    seen = set()
    todo = [error]
    while todo:
        e = todo.pop(0)
        if e is None or id(e) in seen:
            continue
        seen.add(id(e))
        if getattr(e, "sqlstate", None):
            return e
        todo += [getattr(e, "orig", None), e.__cause__, e.__context__]
    return None


def write(test, outcome, error=None, text=""):
    line = {"test": test, "outcome": outcome}
    if error is not None:
        server = _server_error(error)
        if server is not None:
            line["sqlstate"] = server.sqlstate
            line["message"] = hasattr(server, "diag") and server.diag.message_primary or str(server)
        else:
            line["message"] = f"{type(error).__name__}: {error}"[:300]
        statement = getattr(error, "statement", None)
        line["text"] = (f"{statement}\n" if statement else "") + str(text)[-3000:]
    _out.write(json.dumps(line) + "\n")
