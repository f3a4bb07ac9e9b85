"""Fixtures that pytest offers wherever the package is installed."""

from collections.abc import Iterator

import pytest

from weir.testing import Network


@pytest.fixture
def weir_network() -> Iterator[Network]:
    """A new network for this test."""
    with Network() as network:
        yield network


@pytest.fixture(scope="session")
def weir_session_network() -> Iterator[Network]:
    """One network for all tests of the session."""
    with Network() as network:
        yield network
