"""dbt's tests for adapters. scripts/dbt-suite runs them.

Every class that dbt-tests-adapter names Test... runs as it is, unless this file defines a class
with the same name. The classes below add the suites that an adapter has to instantiate itself.
"""

import importlib
import shutil
from pathlib import Path

import pytest
from dbt.tests import adapter
from dbt.tests.adapter.basic import test_incremental
from dbt.tests.adapter.catalog.relation_types import CatalogRelationTypes
from dbt.tests.adapter.constraints import fixtures as contracts
from dbt.tests.adapter.constraints import test_constraints
from dbt.tests.adapter.empty import test_empty
from dbt.tests.adapter.ephemeral import test_ephemeral
from dbt.tests.adapter.functions import test_udfs
from dbt.tests.adapter.grants import test_invalid_grants
from dbt.tests.adapter.hooks import test_model_hooks, test_run_hooks
from dbt.tests.adapter.incremental import (
    test_incremental_merge_exclude_columns,
    test_incremental_microbatch,
)
from dbt.tests.adapter.materialized_view import basic, changes
from dbt.tests.adapter.sample_mode import test_sample_mode
from dbt.tests.adapter.simple_copy import test_copy_uppercase
from dbt.tests.adapter.simple_seed import seeds, test_seed
from dbt.tests.adapter.simple_snapshot import (
    new_record_check_mode,
    new_record_dbt_valid_to_current,
    new_record_timestamp_mode,
    test_ephemeral_snapshot_hard_deletes,
    test_various_configs,
)
from dbt.tests.adapter.store_test_failures_tests import basic as store_failures
from dbt.tests.adapter.unit_testing import test_quoted_reserved_word_column_names, test_types
from dbt.tests.adapter.utils import fixture_date_spine, test_date_spine
from dbt.tests.util import (
    check_relations_equal,
    get_connection,
    get_model_file,
    run_dbt,
    set_model_file,
)

UPSTREAM = Path(next(iter(adapter.__path__)))

for path in sorted(UPSTREAM.rglob("test_*.py")):
    parts = path.relative_to(UPSTREAM).with_suffix("").parts
    module = importlib.import_module(".".join([adapter.__name__, *parts]))
    for name, cls in vars(module).items():
        if name.startswith("Test") and getattr(cls, "__module__", None) == module.__name__:
            globals()[name] = cls

for base in (
    CatalogRelationTypes,
    new_record_check_mode.BaseSnapshotNewRecordCheckMode,
    new_record_dbt_valid_to_current.BaseSnapshotNewRecordDbtValidToCurrent,
    new_record_timestamp_mode.BaseSnapshotNewRecordTimestampMode,
    store_failures.StoreTestFailuresAsExceptions,
    store_failures.StoreTestFailuresAsGeneric,
    store_failures.StoreTestFailuresAsInteractions,
    store_failures.StoreTestFailuresAsProjectLevelEphemeral,
    store_failures.StoreTestFailuresAsProjectLevelOff,
    store_failures.StoreTestFailuresAsProjectLevelView,
    test_empty.BaseTestEmptySeedFlag,
    test_ephemeral_snapshot_hard_deletes.BaseSnapshotEphemeralHardDeletes,
    test_ephemeral_snapshot_hard_deletes.BaseSnapshotNewColumnSpecificCheckCols,
    test_ephemeral_snapshot_hard_deletes.BaseSnapshotNewColumnTimestampStrategy,
    test_ephemeral_snapshot_hard_deletes.BaseSnapshotNewColumnWithDeletes,
    test_incremental.BaseIncrementalBadStrategy,
    test_incremental_merge_exclude_columns.BaseMergeExcludeColumns,
    test_incremental_microbatch.BaseMicrobatch,
    test_quoted_reserved_word_column_names.BaseUnitTestQuotedReservedWordColumnNames,
    test_sample_mode.BaseSampleModeTest,
    test_types.BaseUnitTestingVarcharFixtureNoTruncation,
    test_udfs.DeterministicUDF,
    test_udfs.ErrorForUnsupportedType,
    test_udfs.PythonUDFNotSupported,
    test_udfs.UDFsBasic,
    test_various_configs.BaseSnapshotColumnNames,
    test_various_configs.BaseSnapshotColumnNamesFromDbtProject,
    test_various_configs.BaseSnapshotDbtValidToCurrent,
    test_various_configs.BaseSnapshotInvalidColumnNames,
    test_various_configs.BaseSnapshotMultiUniqueKey,
):
    name = "Test" + base.__name__.removeprefix("Base")
    globals()[name] = type(name, (base,), {})

# Two modules have a TestEmpty.
TestEmptyFlag = test_empty.TestEmpty
TestEmpty = importlib.import_module("dbt.tests.adapter.basic.test_empty").TestEmpty


@pytest.fixture(scope="class")
def test_data_dir(request, tmp_path_factory):
    if request.cls.__module__.startswith(test_seed.__name__):  # it creates this directory
        return str(tmp_path_factory.mktemp("seeds") / "data")
    return str(UPSTREAM / "hooks" / "data")


class TestSimpleSeedWithBOM(test_seed.BaseSimpleSeedWithBOM):
    @pytest.fixture(scope="class", autouse=True)
    def setUp(self, project):
        project.run_sql(seeds.seeds__expected_sql)
        shutil.copy(UPSTREAM / "simple_seed/seed_bom.csv", Path(project.project_root, "seeds"))


class TestSimpleCopyUppercase(test_copy_uppercase.BaseSimpleCopyUppercase):
    @pytest.fixture(scope="class")
    def dbt_profile_target(self, weir_target):
        """The original names a PostgreSQL server of its own."""
        return weir_target


class TestDateSpine(test_date_spine.BaseDateSpine):
    @pytest.fixture(scope="class")
    def models(self):
        """Takes the branch that the model has for PostgreSQL."""
        model = fixture_date_spine.models__test_date_spine_sql.replace("'postgres'", "'weir'")
        return {
            "test_date_spine.yml": fixture_date_spine.models__test_date_spine_yml,
            "test_date_spine.sql": model,
        }


@pytest.fixture(autouse=True)
def _profile_of_hooks(monkeypatch):
    """The tests of hooks expect the database, adapter and user of dbt's own PostgreSQL profile."""
    upstream = {"target_dbname": "dbt", "target_type": "postgres", "target_user": "root"}

    def translated(context):
        if isinstance(context, list):
            return list(map(translated, context))
        assert [context[name] for name in upstream] == ["weir"] * 3
        return context | upstream

    for cls in (test_model_hooks.BaseTestPrePost, test_run_hooks.BasePrePostRunHooks):
        read = cls.get_ctx_vars
        monkeypatch.setattr(
            cls, "get_ctx_vars", lambda *args, read=read, **kw: translated(read(*args, **kw))
        )


class TestInvalidGrants(test_invalid_grants.BaseInvalidGrants):
    def privilege_does_not_exist_error(self):
        return "this privilege is not supported"


class TestEphemeralMulti(test_ephemeral.BaseEphemeralMulti):
    def test_ephemeral_multi(self, project):
        """Overridden: the original also compares SQL text that names the database dbt."""
        run_dbt(["seed"])
        assert len(run_dbt(["run"])) == 3
        check_relations_equal(
            project.adapter, ["seed", "dependent", "double_dependent", "super_dependent"]
        )


class TestEphemeralNested(test_ephemeral.BaseEphemeralNested):
    def test_ephemeral_nested(self, project):
        """Overridden for the same reason."""
        assert len(run_dbt(["run"])) == 2
        check_relations_equal(project.adapter, ["source_table", "root_view"])


class MaterializedViews:
    @staticmethod
    def query_relation_type(project, relation):
        with get_connection(project.adapter):
            return project.adapter.kind_of(relation)


class TestMaterializedViewBasic(MaterializedViews, basic.MaterializedViewBasic):
    def test_materialized_view_only_updates_after_refresh(
        self, project, my_materialized_view, my_seed
    ):
        """Overridden: in Weir, a materialized view needs no refresh."""
        project.run_sql(f"insert into {my_seed} values (4, 400)")
        assert project.run_sql(f"select count(*) from {my_materialized_view}", fetch="one") == (4,)


def _configure(project, view, config):
    text = get_model_file(project, view).replace("config(", f"config({config},")
    set_model_file(project, view, text)


def _state(project, view):
    return project.run_sql(
        "select relhasindex, coalesce(reloptions::text, '') from pg_class "
        f"where oid = '{view.include(database=False)}'::regclass",
        fetch="one",
    )


class MaterializedViewChanges(MaterializedViews, changes.MaterializedViewChanges):
    @staticmethod
    def check_start_state(project, view):
        assert _state(project, view) == (False, "")

    @staticmethod
    def change_config_via_alter(project, view):
        _configure(project, view, "indexes=[{'columns': ['value']}]")

    @staticmethod
    def check_state_alter_change_is_applied(project, view):
        assert _state(project, view)[0]

    @staticmethod
    def change_config_via_replace(project, view):
        _configure(project, view, "options={'state_entries': 1000}")

    @staticmethod
    def check_state_replace_change_is_applied(project, view):
        assert _state(project, view)[1] == "{state_entries=1000}"


class TestMaterializedViewApply(MaterializedViewChanges, changes.MaterializedViewChangesApplyMixin):
    pass


class TestMaterializedViewContinue(
    MaterializedViewChanges, changes.MaterializedViewChangesContinueMixin
):
    pass


class TestMaterializedViewFail(MaterializedViewChanges, changes.MaterializedViewChangesFailMixin):
    pass


class ContractSqlHeader(test_constraints.BaseContractSqlHeader):
    """Overridden: a write cannot call current_setting, so the model shows the zone in a time."""

    @pytest.fixture(scope="class")
    def models(self):
        zoned = "'2020-01-01 00:00Z'::timestamptz::text"
        model = self.model.replace("current_setting('timezone')", zoned)
        return {
            "my_model_contract_sql_header.sql": model,
            "constraints_schema.yml": contracts.model_contract_header_schema_yml,
        }

    def test__contract_sql_header(self, project):
        super().test__contract_sql_header(project)
        rows = project.run_sql("table {schema}.my_model_contract_sql_header", fetch="all")
        assert rows == [("2020-01-01 05:30:00+05:30",)]


class TestTableContractSqlHeader(ContractSqlHeader):
    model = contracts.my_model_contract_sql_header_sql


class TestIncrementalContractSqlHeader(ContractSqlHeader):
    model = contracts.my_model_incremental_contract_sql_header_sql
