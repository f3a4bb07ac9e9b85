package changes

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode/utf8"

	"weir/client/api"
)

// decode parses an event. Events with rows are frequent and large, and all nodes format them
// identically, so they take a hand-written fast path. Any other input falls back to encoding/json.
func decode(line []byte, e *api.Changes) error {
	if r := (eventParser{text: string(line)}); utf8.Valid(line) && r.event(e) {
		return nil
	}
	*e = api.Changes{}
	return json.Unmarshal(line, e)
}

// eventParser parses exactly the form
// {"height":9,"snapshot":true,"changes":[{"diff":1,"row":["1",null]}],"whole":true}. Values without
// escapes are substrings of text.
type eventParser struct {
	text  string
	at    int
	texts []string
	row   []*string
}

// valuesPerAlloc is the number of string headers that are allocated at once.
const valuesPerAlloc = 512

func (r *eventParser) event(e *api.Changes) bool {
	if !r.consume(`{"height":`) || !r.number(&e.Height) {
		return false
	}
	e.Snapshot = r.consume(`,"snapshot":true`)
	if !r.consume(`,"changes":[`) {
		return false
	}
	e.Changes = make([]api.RowChange, 0, 1+strings.Count(r.text, `},{`))
	for {
		var c api.RowChange
		if !r.change(&c) {
			return false
		}
		e.Changes = append(e.Changes, c)
		if r.consume(`]`) {
			break
		}
		if !r.consume(`,`) {
			return false
		}
	}
	e.Whole = r.consume(`,"whole":true`)
	return r.consume(`}`) && r.at == len(r.text)
}

func (r *eventParser) consume(word string) bool {
	if !strings.HasPrefix(r.text[r.at:], word) {
		return false
	}
	r.at += len(word)
	return true
}

// number parses an integer of at most 18 digits.
func (r *eventParser) number(n *int64) bool {
	minus := r.consume(`-`)
	from := r.at
	for ; r.at < len(r.text) && r.text[r.at]-'0' <= 9; r.at++ {
		*n = *n*10 + int64(r.text[r.at]-'0')
	}
	if minus {
		*n = -*n
	}
	digits := r.at - from
	return digits > 0 && digits <= 18 && (r.text[from] != '0' || digits == 1)
}

func (r *eventParser) change(c *api.RowChange) bool {
	if !r.consume(`{"diff":`) || !r.number(&c.Diff) || !r.consume(`,"row":[`) {
		return false
	}
	r.row = r.row[:0]
	for {
		v, ok := r.value()
		if !ok {
			return false
		}
		r.row = append(r.row, v)
		if r.consume(`]}`) {
			break
		}
		if !r.consume(`,`) {
			return false
		}
	}
	c.Row = append(make([]*string, 0, len(r.row)), r.row...)
	return true
}

func (r *eventParser) value() (*string, bool) {
	if r.consume(`null`) {
		return nil, true
	}
	if !r.consume(`"`) {
		return nil, false
	}
	if len(r.texts) == cap(r.texts) {
		r.texts = make([]string, 0, valuesPerAlloc)
	}
	from, escaped := r.at, false
	for ; r.at < len(r.text) && r.text[r.at] != '"'; r.at++ {
		switch c := r.text[r.at]; {
		case c == '\\':
			escaped = true
			r.at++
		case c < ' ':
			return nil, false
		}
	}
	if r.at >= len(r.text) {
		return nil, false
	}
	text := r.text[from:r.at]
	r.at++
	if escaped {
		quoted := []byte(r.text[from-1 : r.at])
		text = ""
		if json.NewDecoder(bytes.NewReader(quoted)).Decode(&text) != nil {
			return nil, false
		}
	}
	r.texts = append(r.texts, text)
	return &r.texts[len(r.texts)-1], true
}
