package pgcatalog

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// The text of a definition means different things under different time zones and styles. A dump
// therefore names them in a comment within the statement, even if they are the defaults, and the
// restoring session binds the statement under those instead of its own.

var (
	settingsPattern = regexp.MustCompile(`/\* weir: ([^*]*) \*/`)
	// The name of a POSIX zone can contain any character, and must not end the comment.
	commentEscaper = strings.NewReplacer("%", "%25", "*", "%2A")
)

// settingsComment returns the comment for some settings, or "" if the client is not pg_dump.
func (t *tables) settingsComment(s value.Settings) string {
	if !Dumping(t.Settings) {
		return ""
	}
	text := s.String()
	if text == "" {
		text = value.TimeZone + "=UTC"
	}
	return "/* weir: " + commentEscaper.Replace(text) + " */ "
}

// CommentedSettings returns the settings that a comment in a statement of a dump names, or nil.
func CommentedSettings(text string) *value.Settings {
	if IsDirective(text) {
		text = Restored(text)
	}
	if !strings.HasPrefix(text, "CREATE ") && !strings.HasPrefix(text, "ALTER ") ||
		!strings.Contains(text, "/* weir: ") {
		return nil
	}
	toks, _ := parse.Tokens(text)
	for i := 1; i < len(toks); i++ {
		if m := settingsPattern.FindStringSubmatch(text[toks[i-1].End:toks[i].Start]); m != nil {
			list, err := url.PathUnescape(m[1])
			if s, bad := value.ReadSettings(list); err == nil && bad == nil {
				return &s
			}
		}
	}
	return nil
}

const pathPrefix = "/* weir path: "

// pathComment returns the comment with which a dump records the search path that a routine was
// created under, or "".
func (t *tables) pathComment(f *catalog.Function) string {
	if !Dumping(t.Settings) || !f.IsRoutine() {
		return ""
	}
	names := f.Routine().Path
	for i := range names {
		names[i] = url.QueryEscape(names[i])
	}
	return " " + pathPrefix + cmp.Or(strings.Join(names, ","), catalog.PublicName) + " */"
}

// RestoredPath returns the search path for a statement of a dump that creates a routine, whose body
// can have unqualified names although the dump's path is empty. It is the one in the statement's
// comment, or else that of the role. ok is false for any other statement.
func RestoredPath(raw *parse.Raw, settings map[string]string, rolePath []string) (
	path []string, ok bool,
) {
	if _, creates := raw.Tree.(*ast.CreateFunctionStmt); !creates || !Restoring(settings) {
		return nil, false
	}
	toks, _ := parse.Tokens(raw.Text)
	for i := 1; i < len(toks); i++ {
		if _, list, found := strings.Cut(raw.Text[toks[i-1].End:toks[i].Start], pathPrefix); found {
			list, _, _ = strings.Cut(list, " ")
			for name := range strings.SplitSeq(list, ",") {
				if name, err := url.QueryUnescape(name); err == nil {
					path = append(path, name)
				}
			}
			return path, true
		}
	}
	return rolePath, true
}

// dependence describes the settings under which stored expressions were bound, as far as they
// matter.
type dependence struct {
	value.Settings
	aspects value.Aspects // those that matter
}

// agrees reports whether the expressions of d would be bound alike under s.
func (d dependence) agrees(s value.Settings) bool {
	return d.Only(d.aspects).String() == s.Only(d.aspects).String()
}

// with combines two dependences. ok is false if no settings suit both, and d is then returned.
func (d dependence) with(o dependence) (both dependence, ok bool) {
	for _, list := range [][]string{{d.String(), o.String()}, {o.String(), d.String()}} {
		s, _ := value.ReadSettings(strings.Trim(strings.Join(list, ";"), ";"))
		if d.agrees(s) && o.agrees(s) {
			return dependence{s, d.aspects | o.aspects}, true
		}
	}
	return d, false
}

// dependenceOf derives the dependence of a CHECK constraint or a generated column from its calls,
// which carry the settings that differ from the defaults.
func dependenceOf(code []byte) (d dependence) {
	e, _, err := expr.DecodeExpr(code)
	invariant.Check(err == nil, "a stored expression does not decode: %v", err)
	expr.Walk(expr.SpellUTC(e), func(e expr.Expr) bool {
		call, ok := e.(*expr.Call)
		if !ok {
			return true
		}
		plain, one := call.WithoutSettings(), dependence{}
		if plain != call {
			settings, _ := call.Args[len(call.Args)-1].(expr.Const)
			one.Settings, _ = value.ReadSettings(settings.D.S)
		} else if ignoresZone(call) {
			return true
		}
		types := make([]value.Type, len(plain.Args))
		for i, a := range plain.Args {
			types[i] = a.Type()
		}
		one.aspects = library.DependenceOf(plain.Fn, types, plain.T).Aspects
		d, _ = d.with(one)
		return true
	})
	return d
}

// ignoresZone reports whether a constant argument makes a call the same in all time zones, like
// ignoresSettings in package bind.
func ignoresZone(call *expr.Call) bool {
	name, _, _ := strings.Cut(string(call.Fn), "(")
	return slices.ContainsFunc(call.Args, func(e expr.Expr) bool {
		k, ok := e.(expr.Const)
		switch name {
		case "add", "sub":
			return ok && k.T.Kind == value.Interval && k.D.V.Months == 0 && k.D.V.Days == 0
		case "extract", "date_part":
			return ok && value.DateFieldNamed(k.D.S).IgnoresZone()
		}
		return false
	})
}

// tableSettings returns the settings for the statement that creates a table or a stream. They suit
// its first generated column, and as many of the other expressions as possible.
func tableSettings(r *catalog.Relation) (d dependence) {
	for _, c := range r.Columns {
		if c.Computed {
			d, _ = d.with(dependenceOf(c.Default))
		}
	}
	for _, c := range r.DeclaredChecks() {
		d, _ = d.with(dependenceOf(c.Expr))
	}
	return d
}

// checkSettings returns the comment for a CHECK constraint in a dump, and whether the constraint
// needs a statement of its own because it has other settings than the rest of its table.
func (t *tables) checkSettings(r *catalog.Relation, c catalog.Check) (_ string, separate bool) {
	if !Dumping(t.Settings) {
		return "", false
	}
	own := dependenceOf(c.Expr)
	if own.aspects == 0 {
		return "", false
	}
	if table := tableSettings(r); own.agrees(table.Settings) || r.Kind == catalog.Stream {
		return t.settingsComment(table.Settings), false
	}
	return t.settingsComment(own.Settings), true
}

// otherSettings returns the generated columns and CHECK constraints that do not suit tableSettings,
// each with its own settings.
func otherSettings(r *catalog.Relation) (columns, checks []string) {
	table := tableSettings(r)
	add := func(list *[]string, name string, code []byte) {
		if own := dependenceOf(code); !own.agrees(table.Settings) {
			text := own.String()
			if own.Zone() == nil {
				text = strings.TrimSuffix(value.TimeZone+"=UTC;"+text, ";")
			}
			*list = append(*list, texts.QuoteIdent(name)+" ("+text+")")
		}
	}
	for _, c := range r.Columns {
		if c.Computed {
			add(&columns, c.Name, c.Default)
		}
	}
	for _, c := range r.DeclaredChecks() {
		add(&checks, c.Name, c.Expr)
	}
	return columns, checks
}

// createStatement returns the text for SHOW CREATE: the statements that defined a relation, under
// the settings that they depend on.
func createStatement(r *catalog.Relation) string {
	s, note := bind.RecordedSettings(r.Options), ""
	if r.Kind == catalog.Table || r.Kind == catalog.Stream {
		s = tableSettings(r).Settings
		if other := slices.Concat(otherSettings(r)); other != nil {
			note = " /* with other settings: " + commentEscaper.Replace(strings.Join(other, ", ")) + " */"
		}
	}
	if s == (value.Settings{}) {
		return r.SQL + note
	}
	list, last, _ := parse.Split(r.SQL)
	list = append(list, last)
	for i := range list {
		list[i] = parse.WithSettings(list[i], s)
	}
	return strings.Join(list, "; ") + note
}
