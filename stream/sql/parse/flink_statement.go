package parse

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
)

// InferredType is the type of a generated column that takes the type of its expression.
const InferredType = "unknown"

// statement translates any statement. Queries need only expressions, which keeps this file out of
// programs that parse nothing else.
func (t *translator) statement() error {
	if t.words(0, "execute", "statement", "set", "begin") {
		t.rewrite(0, 4, "BEGIN STATEMENT SET;")
		if t.toks = t.toks[4:]; len(t.toks) == 0 {
			return nil
		}
		t.index++
	}
	if _, rest, err := cutSettings(t.source, t.toks, plainSyntax); err == nil {
		t.toks = rest
	}
	switch {
	case t.words(0, "create"):
		if err := t.create(); err != nil {
			return err
		}
	case len(t.toks) == 4 && t.words(0, "set") && t.toks[1].kind == parser.SCONST && t.punct(2, '='):
		t.option()
	}
	return t.expressions()
}

// OpensStatementSet reports whether a text is the beginning of EXECUTE STATEMENT SET without its
// END, as clients send it that split a script at semicolons.
func OpensStatementSet(text string) bool {
	text, _ = plainBackticks(text)
	toks, _ := lexBounded(text)
	c := cutter{toks: toks}
	semicolon := slices.IndexFunc(toks, func(t token) bool { return t.punct(';') })
	return c.words(0, "execute", "statement", "set") && (semicolon < 0 || semicolon == len(toks)-1)
}

// InsertReads returns the relations that an INSERT names besides its target, with their schemas. It
// returns nil for other statements.
func (r *Raw) InsertReads() (names []Name) {
	if insert, ok := r.Tree.(*ast.InsertStmt); ok {
		Visit(insert, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.RangeVar:
				if n != insert.Relation {
					names = append(names, Name{Schema: n.SchemaName, Name: n.RelName})
				}
			case *ast.FuncCall:
				if _, window := windowParameters[lastName(n.Funcname)]; window && n.Args != nil {
					if ref, ok := n.Args.Items[0].(*ast.ColumnRef); ok {
						names = append(names, Name{Name: lastName(ref.Fields)})
					}
				}
			}
			return true
		})
	}
	return names
}

// option translates SET 'name' = 'value'. Only the time zone has an equivalent; any other option
// becomes a custom setting, which nothing reads.
func (t *translator) option() {
	if t.toks[1].str == "table.local-time-zone" {
		t.rewrite(1, 2, " timezone ")
		if zone := posixZone(t.toks[3].str); zone != "" {
			t.rewrite(3, 4, "'"+zone+"'")
		}
		return
	}
	t.rewrite(1, 4, " flink.ignored = ''")
	t.add(Notice{Message: "Flink's option '" + t.toks[1].str + "' has no effect"})
}

// posixZone translates an offset of Java, such as GMT+08:00, whose sign is the opposite of
// PostgreSQL's. It returns "" for any other zone.
func posixZone(zone string) string {
	at := strings.IndexAny(zone, "+-")
	if at < 0 || !slices.Contains([]string{"", "GMT", "UTC", "UT"}, txt.ToUpper(zone[:at])) {
		return ""
	}
	digits := zone[at+1:]
	if strings.Trim(digits, "0123456789:") != "" {
		return ""
	}
	if n := len(digits); n > 2 && !strings.Contains(digits, ":") {
		digits = digits[:n-2] + ":" + digits[n-2:]
	}
	if zone[at] == '+' {
		return "GMT-" + digits
	}
	return "GMT+" + digits
}

// create translates CREATE TABLE and its relatives.
func (t *translator) create() error {
	kind := 1
	if t.words(1, "temporary") {
		kind++
	}
	switch {
	case t.words(1, "materialized", "table"):
		return t.unsupported(2, "CREATE MATERIALIZED TABLE is", "Use CREATE MATERIALIZED VIEW.")
	case t.words(1, "catalog"), t.words(1, "connection"), t.words(1, "secret"):
		return &Error{
			SQLState: stateUnsupported,
			Message:  "CREATE " + txt.ToUpper(t.toks[1].str) + " is not supported",
			Hint:     "Addresses and credentials belong in the configuration of weir edge.",
		}
	case !t.words(kind, "table") && !t.words(kind, "source") && !t.words(kind, "stream") &&
		!t.words(kind, "sink"):
		return nil
	}
	name := kind + 1
	if t.words(name, "if", "not", "exists") {
		name += 3
	}
	open := t.nameEnd(name)
	if err := t.refuseConnector(kind, name, open); err != nil || !t.punct(open, '(') {
		return err
	}
	watermark, end := false, open
	for !t.punct(end, ')') {
		first := end + 1
		if end = t.elementEnd(first); end < 0 {
			return nil // the grammar reports it
		}
		if t.words(first, "watermark", "for") {
			watermark = true
		} else if err := t.element(first, end); err != nil {
			return err
		}
	}
	if watermark && kind > 1 {
		return t.unsupported(1, "a temporary table with a watermark is",
			"Leave out TEMPORARY, and drop the table when you no longer need it.")
	}
	appendOnly := false
	for i := end; i < len(t.toks); i++ {
		appendOnly = appendOnly || t.words(i, "append", "only")
	}
	if watermark && !appendOnly && t.words(kind, "table") {
		if t.words(end+1, "comment") && end+2 < len(t.toks) {
			end += 2
		}
		t.insertAfter(end, " APPEND ONLY ")
	}
	return nil
}

// nameEnd returns the index behind the dotted name at token i.
func (t *translator) nameEnd(i int) int {
	for t.punct(i+1, '.') {
		i += 2
	}
	return i + 1
}

// elementEnd is like nextElement, but also skips the commas in ARRAY[a, b].
func (t *translator) elementEnd(i int) int {
	for depth := 0; i < len(t.toks); i++ {
		switch tok := t.toks[i]; {
		case depth == 0 && (tok.punct(',') || tok.punct(')')):
			return i
		case tok.punct('(') || tok.punct('['):
			depth++
		case tok.punct(')') || tok.punct(']'):
			depth--
		}
	}
	return -1
}

// element translates the column or constraint in tokens [first, end).
func (t *translator) element(first, end int) error {
	if end-first > 3 && t.words(end-2, "comment") && t.toks[end-1].kind == parser.SCONST {
		end -= 2 // see cutComments
	}
	if first+1 >= end {
		return nil
	}
	if !t.words(first+1, "as") {
		if _, err := t.compositeType(first + 1); err != nil {
			return err
		}
	}
	depth, key := 0, false
	for i := first; i < end; i++ {
		switch tok := t.toks[i]; {
		case tok.punct('('):
			depth++
		case tok.punct(')'):
			depth--
		case depth > 0:
		case t.words(i, "primary", "key"):
			key = true
		case key && t.words(i, "not", "enforced"):
			t.rewrite(i, i+2, "")
		case i == first:
		case tok.is("generated"):
			return nil
		case tok.is("as") && i+1 < end:
			t.computed(first, i, end)
			return nil
		case tok.is("metadata") && i > first+1 && t.endsType(i-1) &&
			(i+1 == end || t.words(i+1, "from") || t.words(i+1, "virtual")):
			return t.unsupported(i, "METADATA columns are", "Declare an ordinary column, and fill it "+
				"with an option of the gateway's decoder, such as key=COLUMN.")
		}
	}
	return nil
}

// endsType reports whether token i can be the last of a type. After other words, such as REFERENCES
// and COLLATE, a name follows.
func (t *translator) endsType(i int) bool {
	tok := t.toks[i]
	return !tok.punct('.') && tok.kind != parser.TYPECAST &&
		!(tok.keyword && reserved(tok.str) && !tok.is("null")) && !tok.is("compression") &&
		!tok.is("tablespace")
}

// computed translates the column "name [type] AS expression" in tokens [first, end).
func (t *translator) computed(first, as, end int) {
	proctime := end == as+4 && t.words(as+1, "proctime") && t.punct(as+2, '(')
	typeName, clause := InferredType, " GENERATED ALWAYS AS ("
	if proctime {
		typeName, clause = "timestamptz", " DEFAULT"
	} else {
		t.insertAfter(end-1, ") STORED")
	}
	if as == first+1 {
		clause = " " + typeName + clause
	}
	t.rewrite(as, as+1, clause)
}
