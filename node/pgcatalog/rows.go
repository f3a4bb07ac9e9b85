package pgcatalog

import (
	"maps"
	"slices"
	"strings"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// The ids of schemas and of what PostgreSQL has one of. Clients know some of them by heart.
const (
	schemaCatalog = 11
	schemaPublic  = 2200
	schemaInfo    = 13000
	database      = 16384 // pgAdmin hides lower ones as system objects
	heap, btree   = 2, 403
	collationC    = 950
	tablespace    = 1663
	firstRole     = 10

	firstPublication = 6100
	databaseOwner    = 6171 // a role that stands for whoever owns the database: he owns public

	// The relations in references to things of any kind.
	classTable      = 1259 // pg_class
	classDefault    = 2604 // pg_attrdef
	classConstraint = 2606
	classExtension  = 3079
	classSchema     = 2615 // pg_namespace
)

// tables makes the rows of relations.
type tables struct {
	Source
	owners []string     // see roles
	sizes  map[int]Size // see allSizes

	all       []*catalog.Relation // see relations
	indexList []*catalog.Index    // see allIndexes
	deferred  []entries           // see entry
	// unread, if set, reports that the query does not need a column of the rows that are being made.
	unread func(column string) bool

	focused bool // it lists only the relations in focus; see focusedOn
	focus   []*catalog.Relation
	parent  *tables
}

// generators returns a function for each relation that is not empty.
func (t *tables) generators() map[string]func() []row {
	all := t.rows()
	maps.Copy(all, t.statistics())
	maps.Copy(all, t.inventories())
	return all
}

// grantsFor is grants, which take time to collect, if the query reads the column that shows them.
func (t *tables) grantsFor(column string) map[uint32][]Grant {
	if t.unread != nil && t.unread(column) {
		return nil
	}
	return t.grants()
}

// rows is generators for the relations that describe definitions.
func (t *tables) rows() map[string]func() []row {
	return map[string]func() []row{
		"pg_stat_activity": t.activity, "pg_locks": t.Locks,
		"pg_sequence": t.sequences, "pg_sequences": t.sequenceRows,
		"pg_namespace": t.namespaces, "pg_class": t.classes, "pg_attribute": t.attributes,
		"pg_type": t.types, "pg_index": t.indexes, "pg_indexes": t.indexRows,
		"pg_cursors": t.cursors, "pg_prepared_statements": t.statements, "pg_constraint": t.constraints,
		"pg_attrdef": t.defaults, "pg_database": t.databases, "pg_roles": t.roleRows,
		"pg_auth_members": t.memberships, "pg_init_privs": t.initialPrivileges,
		"pg_default_acl": t.defaultPrivileges,
		"pg_description": t.descriptions, "pg_extension": t.extensions, "pg_depend": t.dependencies,
		"pg_user": t.users, "pg_settings": t.settings, "pg_am": t.methods, "pg_proc": t.procs,
		"pg_aggregate":   func() []row { return builtin().aggregates },
		"pg_publication": t.publications, "pg_publication_rel": t.publicationRels,
		"pg_publication_tables": t.publicationTables, "pg_replication_slots": t.slots,
		"pg_tables": t.tableRows, "pg_matviews": t.matviews, "pg_views": t.plainViews,
		"pg_get_keywords": keywords, "pg_timezone_names": timeZones,
		"pg_timezone_abbrevs": zoneAbbreviations,
		"pg_policy":           t.policies, "pg_policies": t.policyRows,
		"pg_rewrite": t.rules, "pg_enum": t.enums, "pg_range": t.ranges, "pg_tablespace": t.tablespaces,
		"pg_collation": func() []row {
			return []row{{
				"oid": collationC, "collname": "C", "collnamespace": schemaCatalog, "collowner": firstRole,
				"collprovider": "c", "collencoding": -1, "collisdeterministic": true,
			}}
		},
		"pg_language": languageRows, "pg_trigger": t.triggers,
		"information_schema.routines": t.infoRoutines, "information_schema.triggers": t.infoTriggers,
		"information_schema.parameters": t.infoParameters,
		"information_schema.tables":     t.infoTables, "information_schema.columns": t.infoColumns,
		"information_schema.schemata":                t.infoSchemata,
		"information_schema.table_constraints":       t.infoConstraints,
		"information_schema.key_column_usage":        t.infoKeyColumns,
		"information_schema.domains":                 t.infoDomains,
		"information_schema.attributes":              t.infoAttributes,
		"information_schema.views":                   t.infoViews,
		"information_schema.sequences":               t.infoSequences,
		"information_schema.check_constraints":       t.infoChecks,
		"information_schema.referential_constraints": t.infoReferences,
		"information_schema.constraint_column_usage": t.infoUsage,
		"information_schema.column_privileges":       t.infoColumnGrants,
		"information_schema.table_privileges":        t.infoGrants,
		"information_schema.role_table_grants":       t.infoGrants,
	}
}

// roles are the roles that the session can know of: its own and those that own something. The
// system's come last: the first one counts as the owner of database and schemas.
func (t *tables) roles() []string {
	if t = t.whole(); t.owners == nil {
		users, system := []string{t.Role}, []string(nil)
		for _, r := range slices.Concat(t.relations(), t.Catalog().Types()) {
			switch {
			case r.System():
				system = append(system, r.Owner)
			case r.Owner != "" && r.Owner != users[len(users)-1]:
				users = append(users, r.Owner)
			}
		}
		for _, m := range t.members() {
			if m.Org != "" || m.NoLogin { // the group of a joint role has no organisation
				users = append(users, m.Name)
			}
		}
		slices.Sort(users)
		for _, name := range append(users, system...) {
			if name != "" && !slices.Contains(t.owners, name) {
				t.owners = append(t.owners, name)
			}
		}
	}
	return t.owners
}

func (t *tables) owner(name string) int { return firstRole + max(0, slices.Index(t.roles(), name)) }

func (t *tables) class(id int, name, kind string, of *catalog.Relation, columns int) row {
	schema := schemaID(of.Schema)
	if of.System() {
		schema = schemaCatalog
	}
	persistence := "p"
	if of.Schema == catalog.Temporary {
		persistence = "t"
	}
	return row{
		"oid": id, "relname": name, "relnamespace": schema,
		"relowner": t.owner(of.Owner),
		"relam":    heap, "relfilenode": id, "reltuples": -1, "relkind": kind,
		"relpersistence": persistence,
		"relnatts":       columns, "relispopulated": true, "relreplident": "d",
	}
}

// reloptions are the options that a dump repeats in WITH (...).
func reloptions(r *catalog.Relation) (list []string) {
	for _, name := range append(value.SettingNames(), catalog.OptionOnError, catalog.OptionInvoker,
		catalog.OptionCheck) {
		to := r.Options.Get(name)
		if name == catalog.OptionOnError {
			to = r.OnError()
		}
		if to != "" {
			list = append(list, name+"="+to)
		}
	}
	return append(list, viewOptions(r)...)
}

func (t *tables) classes() (out []row) {
	grants := t.grantsFor("relacl")
	for _, r := range t.relations() {
		c := t.class(int(r.ID), r.Name, t.relkind(r), r, len(visible(r)))
		if r.Kind == catalog.View && t.viewsAreTables() {
			c["relkind"] = "r"
		}
		if list := accessList(grants[r.ID], r.Owner); len(list) > 0 {
			c["relacl"] = list
		}
		list := reloptions(r)
		if r.Blinding() != 0 && !Dumping(t.Settings) { // see dumpedSecurity
			list = append(list, catalog.OptionBlinded+"=true")
		}
		if r.Final() && !Dumping(t.Settings) { // see postData
			list = append(list, catalog.OptionAppendOnly+"=true")
		}
		if micros, set := r.BacklogRetention(); set && !autoCreated(r) && !Dumping(t.Settings) {
			list = append(list, catalog.OptionBacklogRetention+"="+
				strings.Trim(intervalLiteral(micros), "'")) // a dump has it in postData
		}
		if list != nil {
			c["reloptions"] = list
		}
		c["relchecks"], c["relreplident"] = len(t.checks(r)), ReplicaIdentity(r)
		// The default, of which pg_dump says nothing. Only that asks whether a view is populated.
		if r.Kind == catalog.Table || strings.Contains(t.Text, "relispopulated") {
			c["relreplident"] = IdentityKey
		}
		c["relhastriggers"] = t.hasTriggers(r)
		c["relrowsecurity"], c["relforcerowsecurity"] = r.ActivePolicies() != "", r.ForcesPolicies()
		c["relhasindex"] = t.keyed(r) || len(t.Catalog().Indexes(r.ID)) > 0
		if hasRowType(r) {
			c["reltype"] = typeOID(r)
		}
		out = append(out, c)
	}
	for _, r := range t.composites() {
		c := t.class(int(r.ID), r.Name, "c", r, len(visible(r)))
		c["reltype"], c["relam"], c["relreplident"] = typeOID(r), 0, "n"
		out = append(out, c)
	}
	t.eachIndex(func(x index) {
		c := t.class(x.id, x.name, "i", x.of, len(x.columns))
		c["relam"] = indexMethods[indexMethod(x.of, x.def)]
		out = append(out, c)
	})
	return t.withSizes(out)
}

// visible are the positions of the columns that * shows; the number of a column is its place among
// them, from 1.
func visible(r *catalog.Relation) (out []int) {
	for i, c := range r.Columns {
		if !c.Hidden {
			out = append(out, i)
		}
	}
	return out
}

// numbers are the numbers of columns.
func numbers(r *catalog.Relation, columns []int) []int {
	out := make([]int, len(columns))
	for i, c := range columns {
		out[i] = slices.Index(visible(r), c) + 1
	}
	return out
}

func (t *tables) attributes() (out []row) {
	grants := t.grantsFor("attacl")
	for _, r := range slices.Concat(t.relations(), t.composites()) {
		for n, i := range visible(r) {
			c := r.Columns[i]
			a := attribute(int(r.ID), n+1, c.Name, c.Type)
			a["attnotnull"], a["atthasdef"] = c.NotNull,
				DefaultText(t.alongPath(), r, i) != ""
			a["atttypid"], a["atttypmod"] = t.columnOID(c)
			if c.Type.Collation() > 0 {
				a["attcollation"] = collationC
			}
			if c.Computed {
				a["attgenerated"] = "s"
			}
			a["attacl"] = columnAccess(grants[r.ID], r, i)
			a["attidentity"] = [...]string{"", "a", "d"}[c.Identity]
			out = append(out, a)
		}
	}
	return append(out, t.indexColumns()...)
}

// defaultID is the id of the default of a column.
func defaultID(r *catalog.Relation, n int) int { return int(r.ID)*256 + n }

// attribute is a row of pg_attribute.
func attribute(of, number int, name string, typ value.Type) row {
	length, byValue := typeSize(typ)
	return row{
		"attndims": map[bool]int{true: 1}[typ.Kind == value.Array],
		"attrelid": of, "attname": name, "atttypid": int(pgwire.OID(typ)), "attstattarget": -1,
		"attlen": length, "attbyval": byValue, "attnum": number,
		"atttypmod": int(pgwire.TypeModifier(typ)), "attcacheoff": -1, "attstorage": "p", "attalign": "i",
		"attidentity": "", "attgenerated": "", "attcompression": "", "attislocal": true,
	}
}

func (t *tables) types() []row {
	return slices.Concat(builtinTypes(), t.enumTypes(), t.namedTypeRows())
}

func builtinTypes() (out []row) {
	add := func(typ value.Type, name, category string, elem, array int) row {
		length, byValue := typeSize(typ)
		kind := "b"
		switch {
		case typ.HoldsRows():
			kind = "p"
		case typ.Kind.IsRange():
			kind = "r"
		case typ.Kind.IsMultirange():
			kind = "m"
		}
		out = append(out, row{
			"oid": int(pgwire.OID(typ)), "typname": name, "typnamespace": schemaCatalog,
			"typowner": firstRole, "typlen": length, "typbyval": byValue, "typtype": kind,
			"typcategory": category, "typisdefined": true, "typdelim": ",", "typelem": elem,
			"typarray": array, "typtypmod": -1, "typalign": "i", "typstorage": "p",
		})
		stem := ioFunctionPrefix(name, elem)
		for column, does := range map[string]string{
			"typinput": "in", "typoutput": "out", "typreceive": "recv", "typsend": "send",
		} {
			out[len(out)-1][column] = stem + does
		}
		return out[len(out)-1]
	}
	for _, k := range value.ScalarKinds() {
		typ := value.Of(k)
		array := value.ArrayOf(typ)
		add(typ, k.String(), typeCategory(k), 0, int(pgwire.OID(array)))
		add(array, "_"+k.String(), "A", int(pgwire.OID(typ)), 0)
	}
	add(value.Of(value.Record), "record", "P", 0, int(pgwire.OIDRecords))
	add(value.ArrayOf(value.Of(value.Record)), "_record", "P", recordType, 0)
	for _, name := range []string{"void", "trigger"} {
		r := add(value.Of(value.Int4), name, "P", 0, 0)
		r["oid"], r["typtype"] = absentTypes[name].oid, "p"
	}
	for _, c := range catalogOnlyTypes {
		r := add(c.Type, c.Name, c.Category, c.Elem, c.Array)
		_, length := (&pgwire.Column{As: c.OID}).OnWire()
		r["oid"], r["typlen"] = int(c.OID), int(length)
	}
	for _, d := range Declared {
		array := value.ArrayOf(d.Type)
		add(d.Type, d.Name, d.Category, 0, int(pgwire.OID(array)))
		add(array, "_"+d.Name, "A", int(pgwire.OID(d.Type)), 0)
	}
	return out
}

func (t *tables) defaults() (out []row) {
	for _, r := range t.relations() {
		for n, i := range visible(r) {
			if text := DefaultText(t.alongPath(), r, i); text != "" {
				if c := r.Columns[i]; c.Computed && dependenceOf(c.Default).aspects != 0 {
					text = t.settingsComment(tableSettings(r).Settings) + text
				}
				out = append(out, row{
					"oid": defaultID(r, n), "adrelid": int(r.ID), "adnum": n + 1, "adbin": text,
				})
			}
		}
	}
	return out
}

// databases lists the session's database, which always has the same OID, and then the others.
func (t *tables) databases() (out []row) {
	add := func(oid int, name string) {
		if !slices.ContainsFunc(out, func(r row) bool { return r["datname"] == name }) {
			out = append(out, row{
				"oid": oid, "datname": name, "datdba": firstRole, "encoding": 6, "datlocprovider": "c",
				"datallowconn": true, "datconnlimit": -1, "datcollate": "C", "datctype": "C",
				"dattablespace": tablespace,
			})
		}
	}
	add(database, t.Database)
	if host, ok := t.State.(Hosting); ok {
		add(otherDatabases, parse.Database)
		for _, m := range host.DatabaseMembers("") {
			add(otherDatabases+int(m.ID), m.Database)
		}
	}
	return out
}

func (t *tables) tablespaces() []row {
	return []row{{"oid": tablespace, "spcname": "pg_default", "spcowner": firstRole}}
}

func (t *tables) users() (out []row) {
	for i, name := range t.roles() {
		out = append(out, row{"usename": name, "usesysid": firstRole + i})
	}
	return out
}

func (t *tables) methods() []row {
	out := []row{{"oid": heap, "amname": "heap", "amtype": "t"}}
	for _, name := range slices.Sorted(maps.Keys(indexMethods)) {
		out = append(out, row{"oid": indexMethods[name], "amname": name, "amtype": "i"})
	}
	return out
}

func (t *tables) tableRows() (out []row) {
	for _, r := range t.relations() {
		if r.Kind.Relkind() == "r" {
			out = append(out, row{
				"schemaname": schemaOf(t.Catalog(), r), "tablename": r.Name, "tableowner": r.Owner,
				"hasindexes":  t.keyed(r) || len(t.Catalog().Indexes(r.ID)) > 0,
				"rowsecurity": r.ActivePolicies() != "", "hastriggers": t.hasTriggers(r),
			})
		}
	}
	return out
}

func (t *tables) matviews() (out []row) {
	for _, r := range t.relations() {
		if r.Kind == catalog.View {
			out = append(out, row{
				"schemaname": schemaOf(t.Catalog(), r), "matviewname": r.Name, "matviewowner": r.Owner,
				"hasindexes": len(t.Catalog().Indexes(r.ID)) > 0, "ispopulated": true,
				"definition": t.viewQuery(r),
			})
		}
	}
	return out
}

func (t *tables) plainViews() (out []row) {
	for _, r := range t.relations() {
		if r.Kind == catalog.PlainView {
			out = append(out, row{
				"schemaname": schemaOf(t.Catalog(), r), "viewname": r.Name, "viewowner": r.Owner,
				"definition": t.viewQuery(r),
			})
		}
	}
	return out
}
