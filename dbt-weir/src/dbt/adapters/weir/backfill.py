"""Waits for materialized views to catch up with their inputs."""

import time

from dbt.adapters.weir.catalog import Catalog, Name, Status
from dbt.adapters.weir.connections import logger

_POLL_SECONDS = 0.25
_REPORT_SECONDS = 10


def _busy(status: Status) -> bool:
    return status.state == "backfilling" or status.reason == "REPLACED" or status.next is not None


def has_failed_replacement(status: Status) -> bool:
    return (status.next or "").startswith("suspended")


def wait(catalog: Catalog, views: list[Name]) -> dict[Name, Status]:
    """Returns the status of views once none is backfilling, or a replacement has failed.

    Replacements switch together, so those that have caught up would wait for a failed one forever.
    """
    start = reported = time.monotonic()
    while True:
        known = catalog.statuses()
        statuses = {view: known[view] for view in views if view in known}
        busy = [str(view) for view, status in statuses.items() if _busy(status)]
        if not busy or any(map(has_failed_replacement, statuses.values())):
            return statuses
        if any(known[view].next == "live" for view in statuses) and not any(
            "backfilling" in (status.state, status.next) for status in known.values()
        ):
            # Nothing is making progress, so the switch waits for a view outside of this list.
            failed = {view: s for view, s in known.items() if has_failed_replacement(s)}
            if failed:
                return statuses | failed
        if (now := time.monotonic()) - reported >= _REPORT_SECONDS:
            reported = now
            logger.info("Waiting for the backfill of {} ({:.0f} s)", ", ".join(busy), now - start)
        time.sleep(_POLL_SECONDS)
