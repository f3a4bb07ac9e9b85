"""Points dbt's test fixtures at the weir dev whose PostgreSQL port is in PGPORT."""

import os

import pytest

pytest_plugins = ["dbt.tests.fixtures.project"]

os.environ.update(DO_NOT_TRACK="1", DBT_SEND_ANONYMOUS_USAGE_STATS="0", DBT_VERSION_CHECK="0")


@pytest.fixture(scope="session", autouse=True)
def _no_release_check():
    """Keeps dbt from asking PyPI for newer releases."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("dbt.version.get_latest_version", lambda *_, **__: None)
        yield


@pytest.fixture(scope="class")
def dbt_profile_target(weir_target):
    return weir_target


@pytest.fixture(scope="class")
def weir_target():
    port = int(os.environ["PGPORT"])
    return {"type": "weir", "host": "127.0.0.1", "port": port, "user": "weir", "threads": 4}


@pytest.fixture(scope="class")
def unique_schema(prefix):
    """Is shorter than dbt's. A test doubles it, and Weir does not truncate names to 63 bytes."""
    return prefix


@pytest.fixture(scope="class")
def logs_dir(tmp_path_factory):
    """Keeps dbt's logs out of the checkout."""
    directory = str(tmp_path_factory.mktemp("logs"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DBT_LOG_PATH", directory)
        yield directory
