"""Makes the packages of scripts/peers.d/scikit-learn.sh importable, or skips the test module."""

import sys

import pytest

_DIRECTORY = "/opt/weir-programs/scikit-learn"


def require(*modules):
    if _DIRECTORY not in sys.path:
        sys.path.append(_DIRECTORY)
    return [
        pytest.importorskip(name, reason=f"{name} is missing: run scripts/peers")
        for name in modules
    ]
