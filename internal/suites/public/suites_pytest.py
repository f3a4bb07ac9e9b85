"""A pytest plugin that records the outcomes of the suites of SQLAlchemy, Ibis and psycopg."""
import re

import outcomes
import pytest


@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session):
    if not hasattr(session.config.option, "dburi"):
        return
    # Only SQLAlchemy's other tests use citext and hstore; the dialect suite does not.
    from sqlalchemy.dialects.postgresql import provision

    provision._extensions.clear()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    outcomes.begin()
    item.suites_error = None
    yield
    outcomes.end()
    error = item.suites_error
    # Remove the server version from test names, so that they match between servers.
    name = re.sub(r"_postgresql\+psycopg_[0-9_]+", "", item.nodeid)
    if error is None:
        outcomes.write(name, "pass")
    elif error.errisinstance(pytest.skip.Exception):
        outcomes.write(name, "skip")
    else:
        outcomes.write(name, "fail", error.value, error.exconly())


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    if call.excinfo is not None and item.suites_error is None:
        item.suites_error = call.excinfo
    yield
