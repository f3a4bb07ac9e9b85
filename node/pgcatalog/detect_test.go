package pgcatalog

import "testing"

// The substring prefilter accepts every text that the regular expression matches.
func TestMayUseSystemCatalog(t *testing.T) {
	for _, text := range []string{
		"PG_class", "txid_status(1)", "Information_Schema.tables", "current_date", "session_user", "USER",
		"version ()", `1:: "char"`, "has_table_privilege", "obj_description", "format_type",
		"CAST(1 AS regclass)", "to_regtype", "set_config", "parse_ident",
	} {
		if !MayUseSystemCatalog("SELECT " + text) {
			t.Errorf("%s asks nothing", text)
		}
	}
	for name, system := range map[string]bool{
		"pg_class": true, `"pg_catalog".pg_class`: true, "information_schema.tables": true,
		"t ORDER BY version()": true, "public.item_description": false, `s."current_year"`: false,
		`   "user" `: false,
	} {
		if MayUseSystemCatalog("TABLE "+name) != system {
			t.Errorf("TABLE %s is taken for the wrong kind", name)
		}
	}
	for _, text := range []string{
		"user_id, region AS a FROM bid_stream",
		"has_paid, current_balance, jpg_size, to_region AS region FROM item_description",
	} {
		if MayUseSystemCatalog("SELECT " + text) {
			t.Errorf("%s asks for the system", text)
		}
	}
}
