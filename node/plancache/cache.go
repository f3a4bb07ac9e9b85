package plancache

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/node/memory"
	"weir/node/pgcatalog"
	"weir/stream/sql"
	generic "weir/stream/sql/template"
	"weir/stream/value"
)

// Limits of the plan cache of one session. Queries beyond them are parsed and bound each time.
const (
	MaxTemplates = 64   // query templates; the least recently used one is evicted
	MaxBytes     = 4096 // length of a cacheable query string
	MaxPlans     = 8    // plans per template, for different options; the oldest is evicted
	MaxControl   = 8    // spellings of BEGIN, COMMIT and ROLLBACK; the first ones stay
	// MaxPlanBytes is the estimated memory of a cacheable plan. Inlined functions can make that of a
	// short text very large.
	MaxPlanBytes = 256 << 10
)

// Cache is the plan cache of one session. The zero value is an empty cache.
type Cache struct {
	// Memory, if set, accounts for parsing.
	Memory *memory.Pool
	// Database is the name of the session's private database, or empty.
	Database string

	templates map[string]*template
	control   map[string]sql.Raw // transaction control statements, by their query strings
	clock     uint64
	key       []byte
}

// Raw is a parsed statement that can be bound. After a cache hit it has no Tree, and Canonical
// contains the literals of an earlier query.
type Raw struct {
	sql.Raw
	// Memory, if set, accounts for binding. PlanBytes estimates what the last binding has built.
	Memory    *memory.Pool
	PlanBytes int64
	// LacksPlan is set if the last binding of a write has found that no such statement has a plan.
	// HasPlan is set if it has used that plan.
	LacksPlan, HasPlan bool

	template    *template // nil if the statement cannot be cached
	queryString string    // the query string that contains the statement
	literals    []literal
	shape       generic.Shape // of a write or a call, which has no literals

	checked string // the Text for which system is valid
	system  bool   // see UsesSystemCatalog
}

// UsesSystemCatalog reports whether the statement may refer to the system catalogs; see
// pgcatalog.Needed. A statement with a template never does, even if one of its string literals
// looks like a catalog name.
func (r *Raw) UsesSystemCatalog() bool {
	if r.template != nil || isControl(&r.Raw) {
		return false
	}
	if r.checked != r.Text {
		r.checked, r.system = r.Text, pgcatalog.Needed(r.Text)
	}
	return r.system
}

// isControl reports whether a statement begins or ends a transaction.
func isControl(raw *sql.Raw) bool {
	st, ok := raw.Tree.(*ast.TransactionStmt)
	return ok && st.SavepointName == "" && st.Gid == ""
}

// ReadOnly is like sql.Raw.ReadOnly, but also works after a cache hit.
func (r *Raw) ReadOnly() bool { return r.template != nil && !r.template.writes || r.Raw.ReadOnly() }

// literal is a number or a string that follows a comparison operator.
type literal struct {
	at int
	value.Datum
}

// Parse splits a query string into its statements, after rewriting the introspection queries that
// the binder does not support. It skips the parser if the cache has a template for the text.
func (k *Cache) Parse(text string) ([]Raw, error) {
	if raw, ok := k.control[text]; ok {
		return []Raw{{Raw: raw}}, nil
	}
	if raw := k.ParseWrite(text); raw != nil {
		return []Raw{*raw}, nil
	}
	text = pgcatalog.Plain(text)
	literals, ok := k.extractLiterals(text)
	if s := k.templates[string(k.key)]; ok && s != nil {
		k.clock++
		s.lastUsed = k.clock
		raw := sql.Raw{Text: text[s.before : len(text)-s.after], Offset: s.before, Canonical: s.canonical}
		return []Raw{{Raw: raw, template: s, queryString: text, literals: literals}}, nil
	}
	raws, err := k.parse(text)
	if err != nil {
		return nil, err
	}
	if ok && len(raws) == 1 && raws[0].Settings == nil {
		if s := templateOf(&raws[0].Raw, text, literals); s != nil {
			raws[0].template, raws[0].queryString, raws[0].literals = s, text, literals
			k.insert(s)
		} else if isControl(&raws[0].Raw) && len(k.control) < MaxControl {
			if k.control == nil {
				k.control = map[string]sql.Raw{}
			}
			k.control[text] = raws[0].Raw
		}
	}
	return raws, nil
}

// Parse parses a query string without rewriting or caching it. database is as in Cache.
func Parse(text, database string) ([]Raw, error) { return ParseWithin(text, database, nil) }

// ParseWithin is Parse for a client's text, whose syntax tree is reserved in a pool.
func ParseWithin(text, database string, pool *memory.Pool) ([]Raw, error) {
	raws, err := parseOnWorker(text, database, pool)
	out := make([]Raw, len(raws))
	for i := range raws {
		out[i].Raw = raws[i]
	}
	return out, err
}

func (k *Cache) parse(text string) ([]Raw, error) {
	raws, err := ParseWithin(text, k.Database, k.Memory)
	if err != nil {
		return nil, err
	}
	for i := range raws {
		one := raws[i].Text
		if one == text {
			break
		}
		if plain := pgcatalog.Plain(one); plain != one { // a command to rewrite, among several statements
			again, err := Parse(plain, k.Database)
			if err != nil {
				return nil, err
			}
			again[0].Settings, again[0].Custom = raws[i].Settings, raws[i].Custom
			raws[i] = again[0]
		}
	}
	return raws, nil
}

// insert stores a template under the key that extractLiterals computed last.
func (k *Cache) insert(s *template) {
	if k.templates == nil {
		k.templates = map[string]*template{}
	}
	if len(k.templates) == MaxTemplates {
		oldest, used := "", uint64(math.MaxUint64)
		for key, other := range k.templates {
			if other.lastUsed < used {
				oldest, used = key, other.lastUsed
			}
		}
		delete(k.templates, oldest)
	}
	k.clock++
	k.templates[string(k.key)], s.lastUsed = s, k.clock
}

// extractLiterals returns the literals of a text and computes the cache key, in which each literal
// is replaced by its kind. This scanner does not recognise comments or quoted identifiers.
// templateOf therefore confirms with the syntax tree that they really are literals, which then
// holds for every text with the same key.
func (k *Cache) extractLiterals(text string) (literals []literal, ok bool) {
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

// literalAt scans an unsigned integer or a string without escapes, and returns it with its length.
// The length is 0 if text starts with neither.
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
