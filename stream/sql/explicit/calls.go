package explicit

import (
	"fmt"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/sqlquote"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
	"weir/stream/zone"
)

// zoneText returns the time zone of s as a literal that timezone() accepts in protocol version 1,
// or "" if there is no such literal.
func zoneText(s value.Settings) string {
	z, name := s.Zone(), s.Get(value.TimeZone)
	if z == nil {
		return ""
	}
	if east, fixed := z.Fixed(); fixed {
		sign := '-' // POSIX offsets are positive west of Greenwich
		if east < 0 {
			sign, east = '+', -east
		}
		return fmt.Sprintf("'%c%02d:%02d:%02d'", sign, east/3600, east/60%60, east%60)
	}
	if _, shadowed := zone.Abbreviation(name); shadowed || zone.Find(name) == nil {
		return ""
	}
	return sqlquote.Literal(name)
}

// LocalNow recognises an expression that converts now() to the local date or time in some zone, and
// returns equivalent SQL that can be assigned to a column of its type. ok is false for any other
// expression.
func LocalNow(e expr.Expr) (text string, ok bool) {
	call, ok := e.(*expr.Call)
	if ok && call.Fn == "cast(timestamp):timestamp" { // rounds to the column's precision
		call, ok = call.Args[0].(*expr.Call)
	}
	if !ok || call.T.Kind == value.Text || call.WithoutSettings() == call ||
		!strings.HasPrefix(string(call.WithoutSettings().Fn), "cast(") {
		return "", false
	}
	now, _ := call.Args[0].(*expr.Call)
	settings, _ := call.Args[1].(expr.Const)
	s, err := value.ReadSettings(settings.D.S)
	if now == nil || now.Fn != expr.NowFunc || err != nil || zoneText(s) == "" {
		return "", false
	}
	return "timezone(" + zoneText(s) + ", now())", true
}

var clockTypes = map[string]string{
	"current_timestamp": "timestamptz", "current_date": "date", "localtimestamp": "timestamp",
	"localtime": "time",
}

// clockWords rewrites current_date and similar keywords as casts of now(), so that a later round
// can find the operand of the cast. It reports whether there were any.
func (e *editor) clockWords() bool {
	for i, t := range e.toks {
		if to := clockTypes[t.Text]; to != "" && t.Kind == parse.Word && !e.is(i-1, ".", "as") &&
			!e.is(i+1, "(") {
			e.edits = append(e.edits, edit{lo: t.Start, hi: t.End, text: "(now()::" + to + ")"})
		}
	}
	return len(e.edits) > 0
}

// call makes the time zone of a call explicit. It converts the argument to a local timestamp, on
// which no function depends on the settings.
func (e *editor) call(use statement.SettingUse) {
	call := use.Call
	if len(use.Args) != len(call.Args) {
		return
	}
	open := " timezone(" + e.zone + ", "
	convert := func(i int, suffix string) {
		if lo, hi, ok := e.extent(use.Args[i]); ok {
			e.wrap(lo, hi, open+"(", ")"+suffix+")")
		}
	}
	switch call.Fn {
	case "cast(timestamp):timestamptz", "cast(timestamptz):timestamp", "cast(timestamptz):date",
		"cast(timestamptz):time":
		convert(0, "")
	case "cast(date):timestamptz":
		convert(0, "::timestamp")
	case "extract(text,timestamptz)", "date_part(text,timestamptz)":
		if field, ok := call.Args[0].(expr.Const); ok && !mentionsZone(field.D.S, "timezone") {
			convert(1, "::timestamptz")
		}
	case "to_char(timestamptz,text)":
		if format, ok := call.Args[1].(expr.Const); ok && !mentionsZone(format.D.S, "tz", "of") {
			convert(0, "::timestamptz")
		}
	case "date_trunc(text,timestamptz)":
		if lo, hi, ok := e.extent(use.Args[1]); ok {
			e.wrap(lo, hi, " ((", ")), "+e.zone)
		}
	case "add(timestamptz,interval)", "sub(timestamptz,interval)":
		step, constant := call.Args[1].(expr.Const)
		lo, hi, ok := e.extent(use.Args[0])
		_, end, also := e.extent(use.Args[1])
		if v := step.D.V; constant && ok && also && v.Micros == 0 && (v.Months == 0 || v.Days == 0) {
			e.shift(lo, hi, end, open)
		}
	}
}

func mentionsZone(text string, words ...string) bool {
	for _, w := range words {
		//weir:superlinear callers pass constant words
		if strings.Contains(strings.ToLower(text), w) {
			return true
		}
	}
	return false
}

// shift rewrites x + interval to be computed in local time. x spans tokens lo to hi, and the
// interval ends at token end.
func (e *editor) shift(lo, hi, end int, open string) {
	first := lo
	for e.depth(first, end) != 0 || !e.balanced(first, end) { // include parentheses around an operand
		switch {
		case !e.balanced(first, end) && e.is(first-1, "("):
			first--
		case e.balanced(first, end) && e.is(end+1, ")"):
			end++
		default:
			return
		}
	}
	e.wrap(first, end, open, ")")
	e.wrap(lo, hi, open+"(", ")::timestamptz)")
}

// wrap inserts text before and after tokens lo to hi. Among edits at the same offset, closing texts
// come first, innermost first, followed by opening texts, outermost first.
func (e *editor) wrap(lo, hi int, before, after string) {
	start, end := e.toks[lo].Start, e.toks[hi].End
	e.edits = append(e.edits,
		edit{lo: start, hi: start, text: before, order: len(e.text) - (end - start)},
		edit{lo: end, hi: end, text: after, order: end - start - len(e.text) - 1})
}

// depth returns the number of parentheses that tokens lo to hi leave open.
func (e *editor) depth(lo, hi int) (n int) {
	for i := lo; i <= hi; i++ {
		n += e.step(i)
	}
	return n
}

// balanced reports whether tokens lo to hi close no parenthesis that they have not opened.
func (e *editor) balanced(lo, hi int) bool {
	n := 0
	for i := lo; i <= hi && n >= 0; i++ {
		n += e.step(i)
	}
	return n >= 0
}

func (e *editor) step(i int) int {
	switch {
	case e.is(i, "("):
		return 1
	case e.is(i, ")"):
		return -1
	}
	return 0
}

// slack is the maximum number of tokens by which an expression may extend beyond those whose
// positions its syntax tree records.
const slack = 12

// extent finds the first and last token of an expression. A syntax tree records the positions of
// only some tokens, so candidate ranges around those are parsed and compared with the tree.
func (e *editor) extent(tree any) (lo, hi int, ok bool) {
	n, _ := tree.(ast.Node)
	if parse.IsNil(n) {
		return 0, 0, false
	}
	first, last := len(e.toks), -1
	parse.Visit(n, func(n ast.Node) bool {
		if _, named := n.(*ast.TypeName); named { // the positions of casts are unreliable
			return false
		}
		if _, cast := n.(*ast.TypeCast); !cast && n.Location() > 0 {
			i := e.tokenAt(n.Location())
			first, last = min(first, i), max(last, i)
		}
		return true
	})
	want := n.SqlString()
	for lo = first; last >= 0 && lo >= max(first-slack, 0); lo-- {
		for hi = last; hi < min(last+slack, len(e.toks)) && e.balanced(lo, hi); hi++ {
			if e.depth(lo, hi) == 0 && !e.is(hi+1, "with", "without", "(", "[") &&
				parsesAs(e.text[e.toks[lo].Start:e.toks[hi].End], want) {
				return lo, hi, true
			}
		}
	}
	return 0, 0, false
}

// parsesAs reports whether text is an expression whose syntax tree prints as want.
func parsesAs(text, want string) bool {
	raws, err := parse.Parse("SELECT (" + text + ")")
	if err != nil || len(raws) != 1 {
		return false
	}
	s, ok := raws[0].Tree.(*ast.SelectStmt)
	if !ok || s.TargetList == nil || len(s.TargetList.Items) != 1 {
		return false
	}
	target, ok := s.TargetList.Items[0].(*ast.ResTarget)
	if !ok {
		return false
	}
	got := target.Val.SqlString()
	return got == want || got == "("+want+")"
}
