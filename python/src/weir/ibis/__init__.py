"""An Ibis backend: one DataFrame expression runs as a query or as a materialized view.

Connect with ``ibis.weir.connect(url, trust=..., key=...)`` or ``ibis.connect("weir://host:9348")``.
docs/guides/dataframes.md describes it.

The backend talks to Weir only through ``weir.Connection``. No result can therefore bypass
verification, and no write can bypass the user's key.
"""

from weir.ibis._backend import Backend

__all__ = ["Backend"]
