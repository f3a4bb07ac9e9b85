"""The child process: its death, its parent's death, forks and Ctrl-C."""

import os
import signal
import subprocess
import sys
import textwrap
import time
from pathlib import Path

import pytest

import weir


@pytest.fixture
def start(net):
    """Starts a program in a process group of its own, with a connection named con."""
    connect = f"weir.connect({net.url!r}, trust={str(net.genesis)!r}, key='weir', home=home)"

    def start(body):
        program = f"import os, weir; home = {str(net.home)!r}; con = {connect}\n"
        return subprocess.Popen(
            [sys.executable, "-u", "-c", program + textwrap.dedent(body)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    return start


def running(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


def test_a_dead_child_raises_and_is_replaced(net, create):
    stream = create("STREAM", "n int")
    with net.connect() as con:
        feed, writer = con.subscribe(stream, snapshot=False), con.writer(stream)
        assert feed.poll(0) is None
        con._child.process.kill()
        with pytest.raises(weir.SidecarError) as caught:
            next(feed)
        assert caught.value.sqlstate == "58000"
        with pytest.raises(weir.SidecarError):
            writer.append({"n": 1})
        assert con.query("SELECT 1").verified


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_the_child_ends_with_its_parent_although_a_fork_lives_on(start, create):
    stream = create("STREAM", "n int")
    with start(f"""
        writer = con.writer({stream!r})
        print(con._child.process.pid)
        if os.fork() == 0:
            try:
                writer.append({{"n": 1}})
            except weir.InterfaceError:
                con.write({stream!r}, {{"n": [2]}})
                print(con.query("SELECT n FROM {stream}").rows)
        input()
        os._exit(0)
    """) as process:
        child = int(process.stdout.readline())
        assert process.stdout.readline() == "[(2,)]\n"
        assert running(child)
        process.kill()
        deadline = time.monotonic() + 60
        while running(child):
            assert time.monotonic() < deadline
            time.sleep(0.01)
        process.stdin.write("\n")


def test_ctrl_c_interrupts_a_wait_and_exit_flushes(start, plain, create):
    stream = create("STREAM", "n int")
    with start(f"""
        import signal
        signal.signal(signal.SIGINT, signal.default_int_handler)
        feed = con.subscribe({stream!r}, snapshot=False)
        feed.poll(0)
        try:
            print("waiting")
            next(feed)
        except KeyboardInterrupt:
            con.write({stream!r}, {{"n": [1]}})
            print(next(feed).rows)
        con.writer({stream!r}).append({{"n": 2}})
    """) as process:
        assert process.stdout.readline() == "waiting\n"
        os.killpg(process.pid, signal.SIGINT)  # as a terminal does
        assert process.stdout.read() == "[(1, 1)]\n"
    assert plain.query(f"SELECT n FROM {stream} ORDER BY n").rows == [(1,), (2,)]


def test_a_request_above_the_limit_is_refused(plain, monkeypatch):
    monkeypatch.setattr("weir._sidecar.MAX_REQUEST_BYTES", 1000)
    sidecar = plain._sidecar()
    assert sidecar.call("hello", body=bytes(1000)).result
    with pytest.raises(weir.OperationalError, match="limit"):
        sidecar.call("hello", body=bytes(1001))
