package explicit

import (
	"cmp"
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Bind binds a text under the session's settings, with statement.Options.Syntax set.
type Bind func(text string) (statement.Statement, error)

// maxRounds limits the rounds of editing. Several may be needed, since an edit can expose another
// use of the settings.
const maxRounds = 6

// Statement rewrites all uses of the settings in a text, or returns an error. In a definition it
// rewrites only literals, since other edits would change column names.
func Statement(text string, definition bool, bind Bind) (string, error) {
	stmt, err := bind(text)
	if err != nil {
		return "", err
	}
	settings := stmt.Common().Settings
	for range maxRounds {
		if len(stmt.Common().SettingUses) == 0 {
			return text, nil
		}
		next := applyRound(text, stmt.Common(), !definition)
		if next == text {
			break
		}
		text = next
		if stmt, err = bind(text); err != nil {
			break
		}
	}
	return "", settingsError(settings)
}

// Literals rewrites the literals of a text that depend on the settings.
func Literals(text string, bind Bind) (string, error) {
	stmt, err := bind(text)
	if err != nil {
		return "", err
	}
	return applyRound(text, stmt.Common(), false), nil
}

func settingsError(s value.Settings) error {
	names := strings.Join(s.Changed(), ", ")
	return &parse.Error{
		SQLState: value.StateUnsupported,
		Message: "the statement depends on session settings (" + names +
			"), which validators apply only from protocol version 3 on",
		Hint: "Name the zone with AT TIME ZONE, count hours instead of days, format with to_char, " +
			"or run the statement after SET TIME ZONE 'UTC' and with the default styles.",
	}
}

// edit replaces text[lo:hi].
type edit struct {
	lo, hi int
	text   string
	// order sorts edits at the same offset (see wrap).
	order int
}

// editor collects the edits of one round.
type editor struct {
	text   string
	toks   []parse.Token
	zone   string // the argument for timezone(), or "" if there is none
	edits  []edit
	filled []string // columns whose defaults have been inserted
}

// applyRound performs one round of edits. It rewrites calls only if calls is set.
func applyRound(text string, info *statement.Info, calls bool) string {
	toks, err := parse.Tokens(text)
	if err != nil {
		return text
	}
	e := &editor{text: text, toks: toks, zone: zoneText(info.Settings)}
	calls = calls && e.zone != "" && !e.clockWords()
	for _, use := range info.SettingUses {
		switch {
		case use.Value != "":
			e.literal(use)
		case calls && use.Column != "":
			e.columnDefault(use)
		case calls && use.Call != nil:
			e.call(use)
		}
	}
	return e.apply()
}

// tokenAt returns the index of the first token that starts at or after a byte offset.
func (e *editor) tokenAt(offset int) int {
	i, _ := slices.BinarySearchFunc(e.toks, offset, func(t parse.Token, at int) int {
		return cmp.Compare(t.Start, at)
	})
	return i
}

// is reports whether token i equals one of texts, ignoring case.
func (e *editor) is(i int, texts ...string) bool {
	return i >= 0 && i < len(e.toks) &&
		slices.Contains(texts, strings.ToLower(e.text[e.toks[i].Start:e.toks[i].End]))
}

func (e *editor) literal(use statement.SettingUse) {
	i := e.tokenAt(use.At)
	for i < len(e.toks) && e.toks[i].Kind != parse.String { // skip the type name
		i++
	}
	if i < len(e.toks) && e.toks[i].Text == use.Literal {
		e.edits = append(e.edits,
			edit{lo: e.toks[i].Start, hi: e.toks[i].End, text: sqlquote.Literal(use.Value)})
	}
}

// apply returns the edited text. Duplicate edits, which arise when the binder uses an operand
// twice, are applied once. If edits overlap, the text is returned unchanged.
func (e *editor) apply() string {
	slices.SortStableFunc(e.edits, func(a, b edit) int {
		return cmp.Or(cmp.Compare(a.lo, b.lo), cmp.Compare(a.hi, b.hi), cmp.Compare(a.order, b.order))
	})
	var b strings.Builder
	done := 0
	for _, x := range slices.Compact(e.edits) {
		if x.lo < done {
			return e.text
		}
		b.WriteString(e.text[done:x.lo])
		b.WriteString(x.text)
		done = x.hi
	}
	return b.String() + e.text[done:]
}
