package pgcatalog

import (
	"net/netip"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/bind"
	"weir/stream/texttype"
	"weir/stream/value"
)

// This file has the functions about the server that monitoring and administration tools call.

// serverFunctions returns the addresses of the connection and the node's start time.
func (t *tables) serverFunctions() []*catalog.Function {
	started := constant(t.Started, value.Of(value.TimestampTZ))
	out := []*catalog.Function{
		function("pg_postmaster_start_time", started), function("pg_conf_load_time", started),
	}
	at := t.Client.Endpoints()
	for i, end := range []netip.AddrPort{at.Server, at.Client} {
		address, port := expr.Const{T: value.Spelled(texttype.Inet)}, null(small)
		if end.IsValid() {
			address.D = value.NewText(end.Addr().Unmap().WithZone("").String())
			port = constant(int(end.Port()), value.Of(small))
		}
		name := []string{"inet_server", "inet_client"}[i]
		out = append(out, function(name+"_addr", address), function(name+"_port", port))
	}
	return out
}

// encodingNames lists PostgreSQL's encodings in the order of their numbers.
var encodingNames = strings.Fields(`SQL_ASCII EUC_JP EUC_CN EUC_KR EUC_TW EUC_JIS_2004 UTF8
	MULE_INTERNAL LATIN1 LATIN2 LATIN3 LATIN4 LATIN5 LATIN6 LATIN7 LATIN8 LATIN9 LATIN10 WIN1256
	WIN1258 WIN866 WIN874 KOI8R WIN1251 WIN1252 ISO_8859_5 ISO_8859_6 ISO_8859_7 ISO_8859_8 WIN1250
	WIN1253 WIN1254 WIN1255 WIN1257 KOI8U SJIS BIG5 GBK UHC GB18030 JOHAB SHIFT_JIS_2004`)

// encodingKey normalises the name of an encoding.
var encodingKey = sqlExpression(`(name text) RETURNS text
	RETURN regexp_replace(regexp_replace(upper(name), '[^A-Z0-9]', '', 'g'), '^WINDOWS', 'WIN')`)

// encodingFunctions returns the conversions between the names and the numbers of encodings.
func encodingFunctions() []*catalog.Function {
	names := map[string]string{}
	numbers := map[string]string{
		"UNICODE": "6", "ISO88591": "8", "ISO88592": "9", "ISO88593": "10", "ISO88594": "11",
		"ISO88599": "12", "ISO885910": "13", "ISO885913": "14", "ISO885914": "15", "ISO885915": "16",
		"ISO885916": "17", "KOI8": "22", "WIN": "23", "ALT": "20", "SHIFTJIS": "35",
	}
	for i, name := range encodingNames {
		names[strconv.Itoa(i)], numbers[strings.ReplaceAll(name, "_", "")] = name, strconv.Itoa(i)
	}
	// A prefix of length 0 passes on a NULL argument.
	orElse := func(found expr.Expr, k value.Kind, fallback string) expr.Expr {
		none := call("left", cast(argument(0, k), text), constant(0, value.Of(small)))
		return either(found, call("||", none, textOf(fallback)))
	}
	return []*catalog.Function{
		function("pg_encoding_to_char", orElse(lookup(names, argument(0, small)), small, ""), small),
		function("pg_char_to_encoding",
			cast(orElse(lookup(numbers, encodingKey()), text, "-1"), small), text),
	}
}

// lsnNumber converts a position such as 16/B374D848 to a number.
var lsnNumber = sqlExpression(`(lsn text) RETURNS numeric RETURN ` + func() string {
	const hex = `lpad(split_part(lsn, '/', 1), 8, '0') || lpad(split_part(lsn, '/', 2), 8, '0')`
	sum := "0::numeric"
	for i := range 8 {
		sum = "(" + sum + ") * 256 + get_byte(decode(" + hex + ", 'hex'), " + strconv.Itoa(i) + ")"
	}
	return sum
}())

// lsnFunctions returns pg_wal_lsn_diff, and the cast to pg_lsn, whose values are texts.
func lsnFunctions() []*catalog.Function {
	second := expr.Remap(lsnNumber(), func(int) int { return 1 })
	return []*catalog.Function{
		function("pg_wal_lsn_diff", call("-", lsnNumber(), second), text, text),
		function("pg_lsn", call("upper", argument(0, text)), text),
	}
}

// subtractsLSNs reports whether e is evidently the difference of two values of type pg_lsn.
func subtractsLSNs(e *ast.A_Expr) bool {
	isLSN := func(n ast.Node) bool {
		switch n := bind.StripParens(n).(type) {
		case *ast.FuncCall:
			name := bind.LastPart(n.Funcname)
			return strings.HasPrefix(name, "pg_") && strings.HasSuffix(name, "_lsn")
		case *ast.TypeCast:
			return castTarget(n) == "pg_lsn"
		case *ast.ColumnRef:
			name := bind.LastPart(n.Fields)
			return name == "restart_lsn" || name == "confirmed_flush_lsn"
		}
		return false
	}
	return bind.LastPart(e.Name) == "-" && e.Lexpr != nil && e.Rexpr != nil &&
		(isLSN(e.Lexpr) && (isLSN(e.Rexpr) || isString(e.Rexpr)) || isLSN(e.Rexpr))
}

// ageFunctions returns the ages of transaction IDs. Rows carry none, so nothing can wrap around.
func ageFunctions() []*catalog.Function {
	zero := constant(0, value.Of(small))
	return []*catalog.Function{function("age", zero, number), function("mxid_age", zero, number)}
}

// publishable returns pg_relation_is_publishable.
func (t *tables) publishable() []*catalog.Function {
	is := map[string]string{}
	t.eachIndex(func(x index) { is[digitsOf(x.id)] = "false" })
	for _, r := range t.Catalog().All() {
		rows := r.Kind == catalog.Table || r.Kind == catalog.Stream || r.Kind == catalog.View
		is[digitsOf(int(r.ID))] = strconv.FormatBool(rows && !r.System() && !catalog.IsTemporary(r.ID))
	}
	body := cast(lookup(is, argument(0, number)), truth)
	return []*catalog.Function{function("pg_relation_is_publishable", body, number)}
}
