"""The API of `weir` for asyncio. Its classes document the arguments.

Each call runs on a thread of its own. Cancelling a task has the effect that Ctrl-C has on the
synchronous call.
"""

import asyncio
import concurrent.futures
import contextvars
import datetime
import threading
from collections.abc import Awaitable, Callable, Generator, Sequence
from contextlib import AbstractAsyncContextManager
from types import TracebackType
from typing import Any, Self, Unpack

import pyarrow as pa

import weir
from weir import _cancel
from weir._connection import DEFAULT_NAME, DEFAULT_URL, Options
from weir._frames import Event, Frame
from weir._keys import StrPath
from weir._models import Model, ModelSource
from weir._trust import Trust
from weir._values import Params
from weir._writer import OnInvalid, OnLate

__all__ = ["Connection", "Subscription", "Writer", "connect", "verify", "verify_call"]


async def _run[T](call: Callable[[], T], discard: Callable[[T], object] | None = None) -> T:
    """Runs a blocking call. An executor's few threads would be used up by subscriptions."""
    scope = _cancel.Scope()
    future: concurrent.futures.Future[T] = concurrent.futures.Future()
    future.set_running_or_notify_cancel()

    def work() -> None:
        _cancel.current.set(scope)
        try:
            future.set_result(call())
        except BaseException as error:
            future.set_exception(error)

    context = contextvars.copy_context()
    threading.Thread(target=context.run, args=(work,), name="weir-aio", daemon=True).start()
    try:
        return await asyncio.wrap_future(future)
    except asyncio.CancelledError:
        scope.cancel()
        if discard:
            future.add_done_callback(lambda f: f.exception() or discard(f.result()))
        raise


class _Opening[Resource: AbstractAsyncContextManager[Any]]:
    """Serves both `await` and `async with`."""

    def __init__(self, open_: Callable[[], Awaitable[Resource]]) -> None:
        self._open = open_

    def __await__(self) -> Generator[Any, None, Resource]:
        return self._open().__await__()

    async def __aenter__(self) -> Resource:
        self._resource = await self
        return self._resource

    async def __aexit__(self, *details: Any) -> None:
        await self._resource.__aexit__(*details)


class Writer:
    """See `weir.Writer`. Cancelling one of its calls closes it."""

    def __init__(self, writer: weir.Writer) -> None:
        self._writer = writer
        self._lock = asyncio.Lock()  # keeps the order in which tasks call

    @property
    def position(self) -> int:
        return self._writer.position

    async def append(self, event: Event) -> None:
        await self.write([event])

    async def write(self, frame: Frame) -> None:
        await self._call(lambda: self._writer.write(frame))

    async def flush(self) -> weir.WriteResult:
        return await self._call(self._writer.flush)

    async def close(self, *, final: bool = False) -> weir.WriteResult | None:
        return await self._call(lambda: self._writer.close(final=final))

    def abort(self) -> None:
        self._writer.abort()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None
    ) -> None:
        await self._call(lambda: self._writer.__exit__(kind, error, None))

    async def _call[T](self, call: Callable[[], T]) -> T:
        async with self._lock:
            try:
                return await _run(call)
            except asyncio.CancelledError:
                self.abort()
                raise


class Subscription:
    """See `weir.Subscription`. Cancelling a wait loses no block."""

    def __init__(self, subscription: weir.Subscription) -> None:
        self._subscription = subscription
        self._lock = threading.Lock()  # the thread of a cancelled wait may still be running

    @property
    def height(self) -> int | None:
        return self._subscription.height

    @property
    def schema(self) -> pa.Schema:
        return self._subscription.schema

    @property
    def closed(self) -> bool:
        return self._subscription.closed

    async def poll(self, timeout: float | None = None) -> weir.Changes | None:
        def wait() -> None:
            with self._lock:
                self._subscription._wait(timeout)

        await _run(wait)
        return self._subscription._take()

    async def close(self) -> None:
        self._subscription.close()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> weir.Changes:
        changes = await self.poll()
        if changes is None:
            raise StopAsyncIteration
        return changes

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Connection:
    """See `weir.Connection`."""

    def __init__(self, connection: weir.Connection) -> None:
        self._connection = connection

    @property
    def verified(self) -> bool:
        return self._connection.verified

    async def query(
        self, sql: str, params: Params = (), *, latest: bool = True, linearizable: bool = False
    ) -> weir.Result:
        return await _run(
            lambda: self._connection.query(sql, params, latest=latest, linearizable=linearizable)
        )

    async def execute(self, sql: str, params: Params = ()) -> weir.Receipt:
        return await _run(lambda: self._connection.execute(sql, params))

    async def call(
        self, procedure: str, args: Params = (), *, proof: bool = False, work: int | None = None
    ) -> weir.Outcome:
        return await _run(lambda: self._connection.call(procedure, args, proof=proof, work=work))

    async def prepare_call(
        self, procedure: str, args: Params = (), *, work: int | None = None
    ) -> bytes:
        return await _run(lambda: self._connection.prepare_call(procedure, args, work=work))

    async def submit_call(self, request: bytes, *, proof: bool = False) -> weir.Outcome:
        return await _run(lambda: self._connection.submit_call(request, proof=proof))

    async def wait_for_view(self, name: str, *, timeout: float | None = None) -> None:
        await _run(lambda: self._connection.wait_for_view(name, timeout=timeout))

    async def prove(self, sql: str, params: Params = (), *, self_contained: bool = False) -> bytes:
        connection = self._connection
        return await _run(lambda: connection.prove(sql, params, self_contained=self_contained))

    async def why(
        self, sql: str, params: Params = (), *, proof: bool = False, complete: bool = False
    ) -> weir.Lineage:
        return await _run(lambda: self._connection.why(sql, params, proof=proof, complete=complete))

    async def models(self) -> list[Model]:
        return await _run(self._connection.models)

    async def import_model(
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
        options = {"examples": examples, "predictions": predictions, "missing": missing}
        options["unchecked"] = unchecked
        return await _run(
            lambda: self._connection.import_model(name, model, replace=replace, **options)
        )

    async def wait_for_model(
        self,
        name: str,
        *,
        progress: Callable[[Model], object] | None = None,
        timeout: float | None = None,
    ) -> Model:
        """`progress` is called on another thread."""
        return await _run(
            lambda: self._connection.wait_for_model(name, progress=progress, timeout=timeout)
        )

    async def write(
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
    ) -> weir.WriteResult:
        return await _run(
            lambda: self._connection.write(
                relation,
                frame,
                source=source,
                name=name,
                replace=replace,
                on_invalid=on_invalid,
                on_late=on_late,
                final=final,
                create=create,
                primary_key=primary_key,
            )
        )

    def writer(
        self,
        relation: str,
        name: str | None = None,
        *,
        source: str | None = None,
        replace: bool = False,
        on_invalid: OnInvalid = "fail",
        on_late: OnLate = "fail",
    ) -> _Opening[Writer]:
        def open_sync() -> weir.Writer:
            return self._connection.writer(
                relation,
                name,
                source=source,
                replace=replace,
                on_invalid=on_invalid,
                on_late=on_late,
            )

        async def open_() -> Writer:
            return Writer(await _run(open_sync, weir.Writer.abort))

        return _Opening(open_)

    def subscribe(
        self,
        relation_or_query: str,
        after: int | None = None,
        snapshot: bool = True,
        *,
        params: Params = (),
        until: int | None = None,
        verify: bool | None = None,
    ) -> _Opening[Subscription]:
        def open_sync() -> weir.Subscription:
            return self._connection.subscribe(
                relation_or_query, after, snapshot, params=params, until=until, verify=verify
            )

        async def open_() -> Subscription:
            return Subscription(await _run(open_sync))

        return _Opening(open_)

    async def close(self) -> None:
        await _run(self._connection.close)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


def connect(
    url: str | Sequence[str] = DEFAULT_URL, **options: Unpack[Options]
) -> _Opening[Connection]:
    """See `weir.connect`. Use it with `await` or `async with`."""

    async def open_() -> Connection:
        return Connection(await _run(lambda: weir.connect(url, **options)))

    return _Opening(open_)


async def verify(
    file: StrPath | bytes,
    trust: Trust,
    *,
    database: str | None = None,
    max_age: float | datetime.timedelta | None = None,
    models: Sequence[Model | ModelSource] | None = None,
    max_memory_mib: int | None = None,
    rules: str | Sequence[str] | None = None,
    approved_by: str | Sequence[str] | None = None,
) -> weir.Proof:
    """See `weir.verify`."""
    return await _run(
        lambda: weir.verify(
            file,
            trust,
            database=database,
            max_age=max_age,
            models=models,
            max_memory_mib=max_memory_mib,
            rules=rules,
            approved_by=approved_by,
        )
    )


async def verify_call(
    file: StrPath | bytes, trust: Trust, *, database: str | None = None
) -> weir.CallProof:
    """See `weir.verify_call`."""
    return await _run(lambda: weir.verify_call(file, trust, database=database))
