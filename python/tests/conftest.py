import itertools
import os
from pathlib import Path

import pytest
from proxy import Proxy

import weir

_numbers = itertools.count()


def pytest_runtest_setup(item):
    if item.get_closest_marker("long") and os.environ.get("WEIR_LONG_TESTS") != "1":
        pytest.skip("set WEIR_LONG_TESTS=1")


@pytest.fixture(scope="session", autouse=True)
def _environment(tmp_path_factory):
    """Keeps the tests out of ~/.weir, and lets their subprocesses import the package."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("HOME", str(tmp_path_factory.mktemp("home")))
        patch.setenv("PYTHONPATH", str(Path(weir.__file__).parents[1]), prepend=os.pathsep)
        patch.delenv("WEIR_TLS_CA", raising=False)
        yield


@pytest.fixture(scope="session")
def net(weir_session_network):
    return weir_session_network


@pytest.fixture(scope="session")
def verified(net):
    return net.connect()


@pytest.fixture(scope="session")
def plain(net):
    return net.connect(trust=None)


@pytest.fixture(params=["plain", "verified"])
def either(request):
    return request.getfixturevalue(request.param)


@pytest.fixture
def create(plain):
    """Creates a relation with a new name: create("STREAM", "n int")."""

    def create(kind, columns):
        name = f"relation_{next(_numbers)}"
        plain.execute(f"CREATE {kind} {name} ({columns})")
        return name

    return create


@pytest.fixture
def proxy(net):
    with Proxy(net.url) as proxy:
        yield proxy


@pytest.fixture
def through_proxy(net, proxy, tmp_path):
    """Connects through the proxy, by default with a trust root."""

    def connect(**options):
        defaults = {"trust": net.genesis, "key": net.key, "home": tmp_path}
        return weir.connect(proxy.url, **(defaults | options))

    return connect
