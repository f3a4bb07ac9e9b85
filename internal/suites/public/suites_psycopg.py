"""A pytest plugin that selects the tests of psycopg that use the server, and makes them repeatable."""
import gc
import os
import random
import re

import pytest


def pytest_collection_modifyitems(items):
    # The others would pass with any server. Those with a proxy open ports that are not the server's.
    items[:] = [item for item in items
                if "dsn" in item.fixturenames and "proxy" not in item.fixturenames
                and not re.search(os.environ["SUITES_LEFT_OUT"], item.nodeid)]


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    random.seed(item.nodeid)  # both servers get the same random tables
    if "gc" in item.fixturenames:
        gc.freeze()  # tests for leaks then traverse only the objects that they create
