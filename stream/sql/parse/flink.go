package parse

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/multigres/multigres/go/common/parser"

	"weir/protocol"
	"weir/protocol/legacy"
)

// The syntax of Flink and RisingWave that has an equivalent in Weir is translated to it before the
// grammar sees the text. Raw.Text and Raw.Canonical are the translation, so that is what a session
// signs and what the catalog stores. Apart from national literals, only token sequences that
// PostgreSQL rejects are translated.

// Notice is a warning about a statement that parses.
type Notice struct {
	Message, Hint string
	UnitAlias     string // set if the binder must refuse the statement; see unitAlias
}

// edit replaces the bytes [from, to) of the text as written.
type edit struct {
	from, to int
	text     string
}

// translation records how a text was translated.
type translation struct {
	written string
	edits   []edit           // in ascending order, once all are known
	notices map[int][]Notice // by the index of the translated statement
}

// translator translates one statement at a time.
type translator struct {
	cutter
	*translation
	index int // of the statement in the translation
}

// Translate returns a text with the syntax of Flink and RisingWave translated as Parse does, for
// callers that sign statements themselves. Validators of every protocol version understand the
// result, as far as they have the features that it uses.
func Translate(text string) (string, []Notice, error) {
	text, toks, err := lexAs(text, protocol.Rules{}, protocol.Rules{}, nil)
	if err != nil {
		return "", nil, err
	}
	t, err := translate(text, toks, protocol.Rules{}, (*translator).statement)
	if err != nil {
		return "", nil, err
	}
	var notices []Notice
	for i := 0; len(t.notices) > 0 && i < len(toks); i++ {
		notices = append(notices, t.notices[i]...)
	}
	return t.apply(), slices.DeleteFunc(notices, func(n Notice) bool { return n.UnitAlias != "" }), nil
}

// translate collects the edits that step, which may be nil, makes to each statement of a text, and
// those of its national literals.
func translate(
	text string, toks []token, literals protocol.Rules, step func(*translator) error,
) (*translation, error) {
	t := &translator{cutter: cutter{source: text}, translation: &translation{written: text}}
	if !literals.Has(legacy.NationalLiteralIsText) {
		t.nationalLiterals(toks)
	}
	for step != nil && len(toks) > 0 {
		n := slices.IndexFunc(toks, func(t token) bool { return t.punct(';') })
		if n < 0 {
			n = len(toks)
		}
		if t.toks = toks[:n]; n > 0 {
			if err := step(t); err != nil {
				return nil, err
			}
			t.index++
		}
		toks = toks[min(n+1, len(toks)):]
	}
	slices.SortStableFunc(t.edits, func(a, b edit) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to))
	})
	t.edits = slices.Compact(t.edits) // two rules may look at the type of a column
	for i := 1; i < len(t.edits); i++ {
		if t.edits[i].from < t.edits[i-1].to { // two constructs claim the same token
			return nil, &Error{
				SQLState: stateSyntax, Message: "syntax error", Position: position(text, t.edits[i].from),
			}
		}
	}
	return t.translation, nil
}

// nationalLiterals gives N'text' the type bpchar. The lexer reads it as a plain string.
func (t *translation) nationalLiterals(toks []token) {
	for _, tok := range toks {
		if c := t.written[tok.start]; tok.kind == parser.SCONST && (c == 'N' || c == 'n') {
			t.edits = append(t.edits, edit{tok.start, tok.start + 1, " bpchar "})
		}
	}
}

// apply returns the translated text.
func (t *translation) apply() string {
	if len(t.edits) == 0 {
		return t.written
	}
	var b strings.Builder
	at := 0
	for _, e := range t.edits {
		b.WriteString(t.written[at:e.from])
		b.WriteString(e.text)
		at = e.to
	}
	return b.String() + t.written[at:]
}

// position converts a byte offset of the translated text to a position in the text as written.
func (t *translation) position(offset int) int {
	for _, e := range t.edits {
		if offset < e.from+len(e.text) {
			offset = min(offset, e.from)
			break
		}
		offset += e.to - e.from - len(e.text)
	}
	return position(t.written, offset)
}

// relocate makes an error about the translated text point into the text as written.
func (t *translation) relocate(translated string, err error) error {
	if e, ok := errors.AsType[*Error](err); ok && e.Position > 0 && len(t.edits) > 0 {
		offset := 0
		for range e.Position - 1 {
			_, n := utf8.DecodeRuneInString(translated[offset:])
			offset += n
		}
		e.Position = t.position(offset)
	}
	return err
}

// rewrite replaces the tokens [i, j).
func (t *translator) rewrite(i, j int, text string) {
	t.edits = append(t.edits, edit{t.toks[i].start, t.toks[j-1].end, text})
}

// insertAfter adds text behind token i.
func (t *translator) insertAfter(i int, text string) {
	t.edits = append(t.edits, edit{t.toks[i].end, t.toks[i].end, text})
}

// add adds a notice to the statement, unless it has that notice already.
func (t *translator) add(n Notice) {
	if t.notices == nil {
		t.notices = map[int][]Notice{}
	}
	if !slices.Contains(t.notices[t.index], n) {
		t.notices[t.index] = append(t.notices[t.index], n)
	}
}

// unsupported returns a 0A000 error at token i.
func (t *translator) unsupported(i int, subject, hint string) error {
	return &Error{
		SQLState: stateUnsupported, Message: subject + " not supported", Hint: hint,
		Position: position(t.source, t.toks[i].start),
	}
}
