package bind

import (
	"fmt"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/sql/parse"
	"weir/stream/texttype"
	"weir/stream/value"
)

// typeKinds maps PostgreSQL's type names, as the grammar produces them, to kinds.
var typeKinds = map[string]value.Kind{
	"bool": value.Bool, "boolean": value.Bool,
	"int2": value.Int2, "smallint": value.Int2,
	"int4": value.Int4, "int": value.Int4, "integer": value.Int4,
	"int8": value.Int8, "bigint": value.Int8,
	"numeric": value.Numeric, "decimal": value.Numeric, "dec": value.Numeric,
	"float4": value.Float4, "real": value.Float4,
	"float8": value.Float8, "text": value.Text, "varchar": value.Text, "bytea": value.Bytea,
	"date": value.Date, "time": value.Time, "timestamp": value.Timestamp,
	"timestamptz": value.TimestampTZ, "interval": value.Interval, "uuid": value.UUID,
	"jsonb": value.JSONB,
}

// typeAliases are RisingWave's additional names for types.
var typeAliases = map[string]struct {
	kind  value.Kind
	since feature.Since
}{"string": {value.Text, 2}, "double": {value.Float8, 2}}

// typeName resolves a type name and its type modifier.
func (b *binder) typeName(t *ast.TypeName) (value.Type, error) {
	at := t.Location()
	parts, _ := NameParts(t.Names)
	name := parts[len(parts)-1]
	if r := b.definitionNamed(t); r != nil {
		return b.definedType(r, t)
	}
	// The element of an array may be an enum with a schema.
	enumArray := !b.rules.Has(legacy.EnumArrayNeedsBareName) && HasItems(t.ArrayBounds)
	if !enumArray && (len(parts) > 2 || len(parts) == 2 && parts[0] != "pg_catalog") {
		return value.Type{}, b.noType(at, strings.Join(parts, "."), name)
	}
	if t.PctType && !b.rules.Has(legacy.PercentTypeIgnored) {
		return value.Type{}, b.unsupported(at, "%TYPE is", "Name the type.")
	}
	if t.Setof {
		return value.Type{}, b.unsupported(at, "SETOF is",
			"Use an array, or RETURNS TABLE (...) in a function.")
	}
	if t.ArrayBounds != nil && len(t.ArrayBounds.Items) > 0 {
		return b.arrayType(t)
	}
	if k, ok := flinkTypes[name]; ok && b.knowsFlink() {
		return b.flinkType(k, name, t)
	}
	if out, ok, err := b.declaredType(name, t); ok {
		return out, err
	}
	switch name {
	case "serial", "bigserial", "smallserial", "serial4", "serial8", "serial2":
		return value.Type{}, b.unsupported(at, "SERIAL columns are",
			"Declare the column as bigint and let the producer number its rows.")
	case "json":
		return value.Type{}, b.unsupported(at, "type json is", "Use jsonb.")
	case "record":
		return value.Type{}, b.unsupported(at, "type record here is", "Use a composite type, or jsonb.")
	case "bpchar", "char":
		return value.Type{}, b.unsupported(at, "type character(n) is", "Use text.")
	}
	k, ok := typeKinds[name]
	if alias, found := typeAliases[name]; found && b.knows(alias.since) {
		k, ok = alias.kind, true
	}
	if !ok {
		k, ok = b.rangeKind(name)
	}
	if !ok {
		return value.Type{}, b.noType(at, name, name)
	}
	return b.withTypmod(value.Type{Kind: k}, name, t)
}

// declaredType resolves json, the text-backed types, and types with a length or precision.
// ok is false for other types.
func (b *binder) declaredType(name string, t *ast.TypeName) (out value.Type, ok bool, err error) {
	if b.rules.Has(legacy.DeclaredTypesMissing) {
		return out, false, nil
	}
	mods, err := b.typmods(t)
	if err != nil { // those of geography(Point) say less than that the type is missing
		return out, absentHint(name) == "" || !b.rules.Supports(feature.ExtendedArguments), err
	}
	at := t.Location()
	if s, ok := texttype.Named(name); s == texttype.TID && !b.rules.Supports(feature.CTID) {
		return out, false, nil
	} else if ok && s == texttype.TimeTZ && len(mods) == 1 && mods[0] < 6 {
		return out, true, b.unsupported(at, "timetz with fewer digits is", "Use timetz.")
	} else if ok && (len(mods) == 0 || s == texttype.TimeTZ) {
		return value.Spelled(s), true, nil
	}
	switch k := typeKinds[name]; {
	case name == "varbit" && len(mods) == 1:
		if mods[0] < 1 {
			return out, true, b.errorf(at, stateBadParameter, "length for type varbit must be at least 1")
		}
		if mods[0] > value.MaxBits {
			return out, true, b.unsupported(at, fmt.Sprintf("bit varying(n) beyond %d bits is",
				value.MaxBits), "Leave out the length.")
		}
		return value.VarBit(int(mods[0])), true, nil
	case name == "json":
		return value.JSONText(), true, nil
	case name == "char", name == "bpchar" && len(mods) == 0:
		return value.Of(value.Text), true, nil // "char", and bpchar without a length
	case (name == "bpchar" || name == "varchar") && len(mods) == 1:
		if mods[0] < 1 {
			return out, true, b.errorf(at, stateBadParameter, "length for type %s must be at least 1", name)
		}
		if mods[0] > value.MaxLength {
			if name == "varchar" {
				return out, false, nil
			}
			return out, true, b.unsupported(at, fmt.Sprintf("character(n) beyond %d characters is",
				value.MaxLength), "Use text.")
		}
		if name == "bpchar" {
			return value.Char(int(mods[0])), true, nil
		}
		return value.Varchar(int(mods[0])), true, nil
	case (k == value.Time || k == value.Timestamp || k == value.TimestampTZ) && len(mods) == 1:
		if mods[0] < 0 {
			return out, true, b.errorf(at, stateBadParameter, "%s(%d) precision must not be negative",
				txt.ToUpper(name), mods[0])
		}
		return b.timeType(k, mods[0]), true, nil
	case k == value.Interval && !b.rules.Has(legacy.IntervalFieldsIgnored) && cutsFields(mods):
		return out, true, b.unsupported(at, "an interval type that drops fields is",
			"Use interval with date_trunc, and write the units into literals: INTERVAL '90 minutes'.")
	case k == value.Interval && len(mods) == 2 &&
		(mods[0] == ast.INTERVAL_FULL_RANGE || !b.rules.Has(legacy.IntervalFieldsIgnored)):
		return b.timeType(k, max(mods[1], 0)), true, nil
	}
	return out, false, nil
}

// isRecordName reports whether t names the type record.
func isRecordName(t *ast.TypeName) bool {
	parts, _ := NameParts(t.Names)
	return len(parts) < 3 && parts[len(parts)-1] == "record" && !HasItems(t.ArrayBounds)
}

// pseudoTypeError returns the error for a column of type record in a relation.
func (b *binder) pseudoTypeError(column string, at int) error {
	return b.errorf(at, stateBadTable, "column %q has pseudo-type record", column)
}

// arrayType resolves type[]. As in PostgreSQL, the declared bounds and the number of dimensions are
// ignored.
func (b *binder) arrayType(t *ast.TypeName) (value.Type, error) {
	if len(t.ArrayBounds.Items) > 1 && b.rules.Has(legacy.ArraysHaveOneDimension) {
		return value.Type{}, b.unsupported(t.Location(),
			"arrays of more than one dimension are", "Use jsonb.")
	}
	elem := *t
	elem.ArrayBounds = nil
	out, err := b.typeName(&elem)
	if err != nil {
		return out, err
	}
	if out.Kind == value.Array {
		return out, b.unsupported(t.Location(), "an array of a domain over an array is",
			"Use an array of several dimensions, or jsonb.")
	}
	return value.ArrayOf(out), b.rejectBoxes(value.ArrayOf(out), t.Location())
}

// withTypmod applies the type modifier of t to the type out.
func (b *binder) withTypmod(out value.Type, name string, t *ast.TypeName) (value.Type, error) {
	mods, err := b.typmods(t)
	if err != nil || len(mods) == 0 {
		return out, err
	}
	at := t.Location()
	switch out.Kind {
	case value.Numeric:
		p, s := mods[0], int64(0)
		if len(mods) > 1 {
			s = mods[1]
		}
		if b.rules.WideNumerics() && len(mods) <= 2 && p != 0 {
			out = value.NumericType(int(p), int(s))
			if err := out.Validate(); err != nil {
				return out, b.positioned(at, err)
			}
			return out, nil
		}
		if b.rules.WideNumerics() {
			return out, b.errorf(at, stateBadParameter,
				"NUMERIC takes a precision between 1 and %d, and a scale", value.MaxNumericPrecision)
		}
		if p < 1 || p > value.MaxPrecision || s < 0 || s > p || len(mods) > 2 {
			return out, b.errorf(at, stateBadParameter,
				"NUMERIC precision must be between 1 and %d and its scale between 0 and the precision",
				value.MaxPrecision)
		}
		out.Precision, out.Scale = uint8(p), uint8(s)
		return out, nil
	case value.Time, value.Timestamp, value.TimestampTZ:
		if mods[0] == 6 {
			return out, nil
		}
		return out, b.unsupported(at, "time precision below microseconds is",
			"Use date_trunc to round times.")
	case value.Text:
		if mods[0] < 1 {
			return out, b.errorf(at, stateBadParameter, "length for type %s must be at least 1", name)
		}
		return out, b.unsupported(at, name+" with a length is",
			"Use text with CHECK (length(c) <= n).")
	case value.Interval:
		return out, nil // the field list is applied when the literal is parsed
	}
	return out, b.errorf(at, stateSyntax, "type modifier is not allowed for type %q", name)
}

// typmods returns the integers of a type modifier.
func (b *binder) typmods(t *ast.TypeName) ([]int64, error) {
	if t.Typmods == nil {
		return nil, nil
	}
	var out []int64
	for _, n := range t.Typmods.Items {
		// Only the scale of a numeric, which is the second modifier, can be negative.
		if e, ok := n.(*ast.A_Expr); ok && len(out) == 1 && b.rules.WideNumerics() &&
			parse.IsNil(e.Lexpr) && LastPart(e.Name) == "-" {
			if k, ok := e.Rexpr.(*ast.A_Const); ok {
				if lit, ok := negated(k); ok {
					n = lit
				}
			}
		}
		if c, ok := n.(*ast.A_Const); ok {
			if i, ok := c.Val.(*ast.Integer); ok {
				out = append(out, int64(i.IVal))
				continue
			}
		}
		if i, ok := n.(*ast.Integer); ok {
			out = append(out, int64(i.IVal))
			continue
		}
		return nil, b.errorf(t.Location(), stateBadParameter,
			"type modifiers must be simple constants")
	}
	return out, nil
}

// cutsFields reports whether the field list of an interval type changes values in PostgreSQL. It
// does if it omits seconds, which truncates values, and for MINUTE TO SECOND, which parses 1:30 as
// 90 seconds.
func cutsFields(mods []int64) bool {
	return len(mods) > 0 && mods[0] != ast.INTERVAL_FULL_RANGE &&
		(int(mods[0])&ast.INTERVAL_MASK_SECOND == 0 ||
			int(mods[0]) == ast.INTERVAL_MASK_MINUTE|ast.INTERVAL_MASK_SECOND)
}

// intervalField returns the unit of a literal such as INTERVAL '5' MINUTE, or "" if there is no
// field list. ok is false if the field list is not supported.
func intervalField(mods []int64) (unit string, ok bool) {
	if len(mods) == 0 || mods[0] == ast.INTERVAL_FULL_RANGE {
		return "", true
	}
	switch int(mods[0]) {
	case ast.INTERVAL_MASK_YEAR:
		return "year", true
	case ast.INTERVAL_MASK_MONTH:
		return "month", true
	case ast.INTERVAL_MASK_DAY:
		return "day", true
	case ast.INTERVAL_MASK_HOUR:
		return "hour", true
	case ast.INTERVAL_MASK_MINUTE:
		return "minute", true
	case ast.INTERVAL_MASK_SECOND:
		return "second", true
	}
	return "", false
}
