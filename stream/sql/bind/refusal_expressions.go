package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/value"
)

const (
	hintXML       = "XML is not supported. Store documents as text, or convert them to jsonb."
	hintGeography = "Geographic types and functions are not supported. Store latitude and longitude " +
		"as double precision, and compute distances with the trigonometric functions."
	hintVectors = "Vector types and their search are not supported. Store the components in a " +
		"real[], and compute distances with unnest and sum."
)

// unsupportedNode returns the error for an expression or FROM item that the grammar knows, but the
// binder does not.
func (b *binder) unsupportedNode(n ast.Node) error {
	name, hint := "this syntax", "Write it with functions, operators and subqueries."
	switch n := n.(type) {
	case *ast.JsonFuncExpr:
		name, hint = "JSON_VALUE", "Use the operator ->>, or jsonb_path_query_first(x, path) #>> '{}'."
		if n.Op == ast.JSON_EXISTS_OP {
			name, hint = "JSON_EXISTS", "Use jsonb_path_exists, or the operator @?."
		} else if n.Op == ast.JSON_QUERY_OP {
			name, hint = "JSON_QUERY", "Use jsonb_path_query_first or jsonb_path_query_array."
		}
	case *ast.JsonTable:
		name, hint = "JSON_TABLE", "Use jsonb_path_query or jsonb_to_recordset in FROM."
	case *ast.JsonObjectConstructor:
		name, hint = "JSON_OBJECT", "Use jsonb_build_object(key, value, ...)."
	case *ast.JsonArrayConstructor, *ast.JsonArrayQueryConstructor:
		name, hint = "JSON_ARRAY", "Use jsonb_build_array or jsonb_agg, which keep NULL elements."
	case *ast.JsonObjectAgg:
		name, hint = "JSON_OBJECTAGG", "Use jsonb_object_agg(key, value)."
	case *ast.JsonArrayAgg:
		name, hint = "JSON_ARRAYAGG", "Use jsonb_agg(x) FILTER (WHERE x IS NOT NULL)."
	case *ast.JsonIsPredicate:
		name, hint = "IS JSON", "Use TRY_CAST(x AS json) IS NOT NULL, and json_typeof for its kind."
	case *ast.JsonParseExpr:
		name, hint = "JSON(...)", "Cast the text to json or jsonb."
	case *ast.JsonScalarExpr:
		name, hint = "JSON_SCALAR", "Use to_jsonb."
	case *ast.JsonSerializeExpr:
		name, hint = "JSON_SERIALIZE", "Cast the value to text."
	case *ast.XmlExpr, *ast.XmlSerialize, *ast.RangeTableFunc:
		name, hint = "SQL/XML", hintXML
	case *ast.RangeTableSample:
		name, hint = "TABLESAMPLE", "Filter with WHERE random() < fraction, or by a hash of the key."
	case *ast.CurrentOfExpr:
		name, hint = "WHERE CURRENT OF", "Fetch the primary key, and compare it in WHERE."
	case *ast.MergeSupportFunc:
		name, hint = "MERGE_ACTION", "Use INSERT, UPDATE and DELETE with RETURNING, in a transaction."
	case *ast.NamedArgExpr:
		name, hint = "a named argument of this function", "Pass the arguments by position."
	case *ast.MultiAssignRef:
		name, hint = "assigning to a list of columns here", "Assign each column separately."
	}
	return b.unsupported(n.Location(), name+" is", hint)
}

// absentFeatures lists the types and functions of PostgreSQL and its usual extensions that Weir
// lacks. A name that ends in _ is a prefix. Their errors keep the SQLSTATE of an unknown name, by
// which clients detect a missing extension.
var absentFeatures = []struct{ names, hint string }{
	{
		"tsvector tsquery regconfig to_tsvector to_tsquery plainto_tsquery phraseto_tsquery " +
			"websearch_to_tsquery setweight ts_ tsvector_ json_to_tsvector jsonb_to_tsvector @@",
		hintTextSearch,
	},
	{"geography geometry box2d box3d raster earth st_ postgis_ ll_to_earth earth_", hintGeography},
	{"vector halfvec sparsevec cube l2_distance cosine_distance inner_product vector_", hintVectors},
	{"<-> <=> <#>", "Distance operators are not supported. Compute it from the components."},
	{"pg_partition_", "Partitioning is not supported. " + hintPartitions},
	{"bit", "The type bit is not supported. Use bit varying, bytea or boolean."},
	{"xml xpath xpath_ xmlagg xml_ xmlcomment xmlexists", hintXML},
	{"hstore", "The extension hstore is not supported. Use jsonb."},
	{"citext", "The extension citext is not supported. Use text, and compare or index lower(x)."},
	{"ltree lquery", "The extension ltree is not supported. Use text[], or text with LIKE."},
	{
		"similarity word_similarity levenshtein soundex",
		"Fuzzy matching is not supported. Use ILIKE, or write a function in PL/pgSQL or WebAssembly.",
	},
	{"crypt gen_salt", hintPasswords},
	{"encrypt encrypt_iv decrypt decrypt_iv armor dearmor pgp_", hintCiphers},
	{"uuid_generate_v1 uuid_generate_v1mc", hintTimeUUIDs},
	{"unaccent", "The extension unaccent is not supported. Use translate."},
	{"crosstab", "The extension tablefunc is not supported. Use aggregates with FILTER."},
	{"money", "The type money is not supported. Use numeric."},
	{"jsonpath", "Store a path as text. Functions and operators take it as such."},
	{"pg_input_is_valid", "Use TRY_CAST(x AS type) IS NOT NULL."},
}

// absentHint returns the hint for the name of a missing type or function, or "".
func absentHint(name string) string {
	for _, f := range absentFeatures {
		for known := range strings.FieldsSeq(f.names) {
			if name == known || strings.HasSuffix(known, "_") && strings.HasPrefix(name, known) {
				return f.hint
			}
		}
	}
	return ""
}

// noType returns the error for an unknown type. name is what was written, without a schema.
func (b *binder) noType(at int, written, name string) error {
	e := b.errorf(at, stateNoObject, "type %q does not exist", written)
	e.Hint = absentHint(name)
	return e
}

// withAlternative gives the error for an unknown function a better hint, if there is one.
func (b *binder) withAlternative(err error, name string, args []scalar) error {
	if err == nil || b.asError(err).SQLState != value.StateUndefined {
		return err
	}
	e := b.asError(err)
	if hint := absentHint(name); hint != "" {
		e.Hint = hint
	} else if len(args) == 2 && args[0].typ().Kind.Class() == value.ClassFloat &&
		slices.Contains([]string{"round", "trunc"}, name) {
		e.Hint = "Only a numeric can be cut to decimal places. Write " + name + "(x::numeric, places)."
	}
	return e
}

// ExtensionHint returns what to use in place of an extension of PostgreSQL, or "".
func ExtensionHint(extension string) string {
	switch extension {
	case "postgis", "earthdistance":
		return hintGeography
	case "pg_trgm", "fuzzystrmatch":
		return absentHint("similarity")
	case "tablefunc":
		return absentHint("crosstab")
	case "pg_partman", "timescaledb":
		return hintPartitions
	case "postgres_fdw", "dblink":
		return hintOtherSystems
	}
	return absentHint(extension)
}
