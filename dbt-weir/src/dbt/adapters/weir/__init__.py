"""The dbt adapter for Weir. It extends dbt-postgres; docs/guides/dbt.md describes how."""

from dbt.adapters.base.plugin import AdapterPlugin

from dbt.adapters.weir.connections import WeirCredentials
from dbt.adapters.weir.impl import WeirAdapter
from dbt.include.weir import PACKAGE_PATH

Plugin = AdapterPlugin(
    adapter=WeirAdapter,  # type: ignore[arg-type]
    credentials=WeirCredentials,
    include_path=PACKAGE_PATH,
    dependencies=["postgres"],
)
