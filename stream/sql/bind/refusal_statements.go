package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
)

// Hints that several refusals share. A hint is no part of the protocol.
const (
	hintUpgrade    = "It needs a later protocol version."
	hintStorage    = "Leave it out: Weir has one storage format."
	hintStatements = "The SQL reference of the manual lists the statements that Weir has."
	hintPartitions = "Use one table, and begin its primary key or an index with the partition key. " +
		"A stream with a retention drops old rows by itself."
	hintTextSearch = "Full-text search is not supported. Use ILIKE, a regular expression, or a " +
		"materialized view of words from regexp_split_to_table."
	hintOtherSystems = "Copy the rows of another database with weir edge, or link to a view of " +
		"another network."
)

// insteadOf maps the first words of unsupported PostgreSQL statements to hints. A key without
// CREATE, ALTER or DROP applies to all three.
var insteadOf = map[string]string{
	"TRUNCATE": "Use DELETE FROM.",
	"PREPARE":  "Drivers prepare statements through the protocol.",
	"EXECUTE":  "Drivers prepare statements through the protocol.",
	"DECLARE":  "Drivers read results in parts through the protocol.",
	"FETCH":    "Drivers read results in parts through the protocol.",
	"VACUUM":   "Weir does not need it.",
	"ANALYZE":  "Weir does not need it.",
	"REINDEX":  "Weir does not need it.",
	"CLUSTER":  "Weir does not need it.",

	"REFRESH MATERIALIZED": "Weir does not need it: views are updated in every block.",
	"CREATE SCHEMA":        "There is one schema, public.",
	"CREATE TYPE":          "Use text with a CHECK, or jsonb.",
	"CREATE SEQUENCE":      "Number the rows where you insert them.",
	"CREATE POLICY":        "It needs protocol version 3.",
	"CREATE TRIGGER":       needsRoutines,
	"CREATE RULE":          useViews,
	"DO":                   needsRoutines,

	"TEXT SEARCH":        hintTextSearch,
	"EXTENSION":          "Weir has no extensions. Write functions in SQL, PL/pgSQL or WebAssembly.",
	"RULE":               useViews,
	"CAST":               "Create a function, and call it.",
	"OPERATOR":           "Create a function, and call it.",
	"COLLATION":          `Use a built-in collation, such as "C", or compare lower(x).`,
	"CONVERSION":         "Use convert_from and convert_to.",
	"LANGUAGE":           "Write functions in SQL, PL/pgSQL or WebAssembly.",
	"TRANSFORM":          "Write functions in SQL, PL/pgSQL or WebAssembly.",
	"LOAD":               "Write functions in SQL, PL/pgSQL or WebAssembly.",
	"ACCESS METHOD":      hintStorage,
	"TABLESPACE":         hintStorage,
	"STATISTICS":         "Weir does not need it: the optimiser collects its own statistics.",
	"DATABASE":           "Databases need protocol version 5, and have members but no settings.",
	"SYSTEM":             "Edit weir.toml for one node, or propose a parameter for the network.",
	"EVENT TRIGGER":      "Use triggers on tables, or a joint role whose members approve each change.",
	"SUBSCRIPTION":       hintOtherSystems,
	"FOREIGN":            hintOtherSystems,
	"USER MAPPING":       hintOtherSystems,
	"IMPORT":             hintOtherSystems,
	"SECURITY LABEL":     "Use GRANT and row-level security policies.",
	"REASSIGN OWNED":     "Use ALTER ... OWNER TO for each object.",
	"OWNED":              "Use REVOKE for its privileges, and ALTER ... OWNER TO for its objects.",
	"DEFAULT PRIVILEGES": "It needs protocol version 5. Until then, use GRANT on each object.",
}

// unknownStatement returns the error for an unsupported statement, named by its first words.
func (b *binder) unknownStatement() error {
	if _, ok := b.raw.Tree.(*ast.CreateRangeStmt); ok && b.rules.Supports(feature.Ranges) {
		return b.unsupported(b.raw.Offset, "CREATE TYPE ... AS RANGE is",
			"Use a built-in range type, such as numrange, or a domain over it.")
	}
	words := strings.FieldsFunc(txt.ToUpper(b.raw.Canonical), func(r rune) bool {
		return !txt.IsLetter(r)
	})
	if len(words) == 0 {
		return b.unsupported(b.raw.Offset, "this statement is",
			hintStatements)
	}
	for len(words) > 2 && words[0] == "CREATE" &&
		slices.Contains([]string{"OR", "REPLACE", "CONSTRAINT"}, words[1]) {
		words = slices.Delete(words, 1, 2)
	}
	verb := ""
	if len(words) > 1 && slices.Contains([]string{"CREATE", "ALTER", "DROP", "REFRESH"}, words[0]) {
		verb, words = words[0]+" ", words[1:]
	}
	object := words[0]
	if len(words) > 1 && insteadOf[object+" "+words[1]] != "" {
		object += " " + words[1]
	}
	name := verb + object
	hint := cmp.Or(insteadOf[name], insteadOf[object], hintStatements)
	switch {
	case name == "CREATE AGGREGATE" && b.rules.Supports(feature.FunctionKinds):
		name, hint = name+" with SFUNC", aggregateHint
	case name == "CREATE TYPE" && b.rules.Supports(feature.UserTypes):
		name, hint = name+" for a base or range type", "Use a domain, an enum or a composite type."
	case name == "REFRESH MATERIALIZED":
		name += " VIEW"
	case object == "FOREIGN" && len(words) > 1:
		name += " " + strings.Replace(words[1], "DATA", "DATA WRAPPER", 1)
	}
	return b.unsupported(b.raw.Offset, name+" is", hint)
}

// subcommandName returns the words of a subcommand of ALTER TABLE.
func subcommandName(cmd *ast.AlterTableCmd) string {
	switch cmd.Subtype {
	case ast.AT_AttachPartition:
		return "ATTACH PARTITION"
	case ast.AT_DetachPartition, ast.AT_DetachPartitionFinalize:
		return "DETACH PARTITION"
	case ast.AT_AddInherit:
		return "INHERIT"
	case ast.AT_DropInherit:
		return "NO INHERIT"
	case ast.AT_AddOf, ast.AT_DropOf:
		return "[NOT] OF"
	case ast.AT_EnableRule, ast.AT_EnableAlwaysRule, ast.AT_EnableReplicaRule, ast.AT_DisableRule:
		return "ENABLE or DISABLE RULE"
	case ast.AT_GenericOptions, ast.AT_AlterColumnGenericOptions:
		return "OPTIONS"
	case ast.AT_AlterConstraint:
		return "ALTER CONSTRAINT"
	case ast.AT_ReplicaIdentity:
		return "REPLICA IDENTITY"
	case ast.AT_SetExpression:
		return "SET EXPRESSION"
	case ast.AT_SetAccessMethod:
		return "SET ACCESS METHOD"
	case ast.AT_SetTableSpace:
		return "SET TABLESPACE"
	}
	if words := cmd.Subtype.String(); !strings.Contains(words, "(") { // or else it is a number
		return strings.ReplaceAll(words, "_", " ")
	}
	return "with this subcommand"
}

var subcommandHints = map[string]string{
	"ATTACH PARTITION": hintPartitions, "DETACH PARTITION": hintPartitions,
	"INHERIT":                "Combine the tables in a view with UNION ALL.",
	"NO INHERIT":             "Leave it out: no table inherits from another.",
	"ENABLE or DISABLE RULE": useViews,
	"ALTER CONSTRAINT":       "Drop the constraint and add it again, in one transaction.",
	"REPLICA IDENTITY":       "Leave it out: changes identify their rows by the primary key.",
	"SET EXPRESSION":         "Add a generated column with the new expression.",
	"SET ACCESS METHOD":      hintStorage, "SET TABLESPACE": hintStorage,
}

func (b *binder) unsupportedSubcommand(at int, cmd *ast.AlterTableCmd) error {
	name := subcommandName(cmd)
	return b.unsupported(at, "ALTER TABLE ... "+name+" is", cmp.Or(subcommandHints[name],
		"The manual lists the subcommands for tables. Some need a later protocol version."))
}
