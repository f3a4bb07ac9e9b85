package plancache

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"weir/node/pgcatalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// What a session keeps. Beyond these, queries are parsed and bound anew.
const (
	MaxShapes = 64   // texts that differ in more than values; the one used longest ago leaves
	MaxBytes  = 4096 // of such a text
	MaxPlans  = 8    // of one shape, for different options; the oldest leaves
)

// Known are the shapes of one session. The zero value has none.
type Known struct {
	shapes map[string]*shape
	clock  uint64
	key    []byte
}

// Raw is a statement that can be bound. If its shape was known it has no Tree, and Canonical has
// the values of another text.
type Raw struct {
	sql.Raw
	shape    *shape // nil: it has none that can be kept
	whole    string // the text that it stands in
	literals []literal
}

// Asks is pgcatalog.Needed. No text with a shape does, whatever words its strings have.
func (r *Raw) Asks() bool { return r.shape == nil && pgcatalog.Needed(r.Text) }

// ReadOnly is sql.Raw.ReadOnly. Only queries have a shape.
func (r *Raw) ReadOnly() bool { return r.shape != nil || r.Raw.ReadOnly() }

// literal is a number or a string that follows a comparison.
type literal struct {
	at int
	value.Datum
}

// Parse cuts a text into its statements, in words that can be bound.
func (k *Known) Parse(text string) ([]Raw, error) {
	text = pgcatalog.Plain(text)
	literals, ok := k.cut(text)
	if s := k.shapes[string(k.key)]; ok && s != nil {
		k.clock++
		s.used = k.clock
		raw := sql.Raw{Text: text[s.before : len(text)-s.behind], Offset: s.before, Canonical: s.words}
		return []Raw{{raw, s, text, literals}}, nil
	}
	raws, err := parse(text)
	if err != nil {
		return nil, err
	}
	if ok && len(raws) == 1 && raws[0].Settings == nil {
		if s := shapeOf(&raws[0].Raw, text, literals); s != nil {
			raws[0].shape, raws[0].whole, raws[0].literals = s, text, literals
			k.keep(s)
		}
	}
	return raws, nil
}

// Parse parses a text as it is written, and keeps nothing of it.
func Parse(text string) ([]Raw, error) {
	raws, err := parseParser(text)
	out := make([]Raw, len(raws))
	for i := range raws {
		out[i].Raw = raws[i]
	}
	return out, err
}

func parse(text string) ([]Raw, error) {
	raws, err := Parse(text)
	if err != nil {
		return nil, err
	}
	for i := range raws {
		one := raws[i].Text
		if one == text {
			break
		}
		if plain := pgcatalog.Plain(one); plain != one { // a phrase beside other statements
			again, err := Parse(plain)
			if err != nil {
				return nil, err
			}
			again[0].Settings = raws[i].Settings
			raws[i] = again[0]
		}
	}
	return raws, nil
}

// keep keeps the shape of the text that was cut last.
func (k *Known) keep(s *shape) {
	if k.shapes == nil {
		k.shapes = map[string]*shape{}
	}
	if len(k.shapes) == MaxShapes {
		oldest, used := "", uint64(math.MaxUint64)
		for key, other := range k.shapes {
			if other.used < used {
				oldest, used = key, other.used
			}
		}
		delete(k.shapes, oldest)
	}
	k.clock++
	k.shapes[string(k.key)], s.used = s, k.clock
}

// cut takes the literals out of a text, and leaves the rest in key, with the kind of each in its
// place. It knows neither comments nor quoted names: shapeOf asks the grammar whether these are
// literals, and then they are in every text with the same key.
func (k *Known) cut(text string) (literals []literal, ok bool) {
	k.key = k.key[:0]
	if len(text) > MaxBytes || strings.IndexByte(text, 0) >= 0 {
		return nil, false
	}
	done := 0
	for at := 0; at < len(text); {
		c := text[at]
		if at++; c != '=' && c != '<' && c != '>' {
			continue
		}
		for at < len(text) && text[at] == ' ' {
			at++
		}
		if d, n := literalAt(text[at:]); n > 0 {
			k.key = append(append(k.key, text[done:at]...), 0, byte(d.Kind))
			literals = append(literals, literal{at, d})
			at += n
			done = at
		}
	}
	k.key = append(k.key, text[done:]...)
	return literals, true
}

// literalAt reads digits, or a string without escapes, and says how long that is; 0: it is neither.
func literalAt(text string) (d value.Datum, n int) {
	if rest, quoted := strings.CutPrefix(text, "'"); quoted {
		s, _, closed := strings.Cut(rest, "'")
		if !closed || strings.Contains(s, `\`) || !utf8.ValidString(s) {
			return d, 0
		}
		d, n = value.NewText(s), len(s)+2
	} else {
		for n < len(text) && '0' <= text[n] && text[n] <= '9' {
			n++
		}
		if n == 0 {
			return d, 0
		}
		i, err := strconv.ParseInt(text[:n], 10, 64)
		if err != nil {
			return d, 0
		}
		if d = value.NewInt8(i); i <= math.MaxInt32 {
			d.Kind = value.Int4
		}
	}
	if n < len(text) && !strings.Contains(" \t\r\n;)", text[n:n+1]) { // as in 1e3 and 'it''s'
		return d, 0
	}
	return d, n
}
