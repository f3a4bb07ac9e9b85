"""Client for Weir, streaming SQL whose answers carry their own proof."""

from weir._version import __version__

__all__ = ["__version__"]
