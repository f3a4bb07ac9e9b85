package split

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"weir/internal/substr"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// MaxParts limits the parts of one parent.
const MaxParts = 1024

// Options say how an application is split. Names are exact: they are neither quoted nor folded.
type Options struct {
	By     string   // the partition key; streams and tables without this column go to the parent
	Parts  []string // the names of the parts' servers in the parent
	Parent string   // the name of the parent's server in the parts; "" means parent
	// Collect lists the views that the parts compute alone, and whose rows the parent should have too.
	Collect []string
	// WaitSeconds is how long after a window's end the parent closes it without the slow parts. If it
	// is 0, the parent waits for all parts.
	WaitSeconds int64
}

// Placement says where an object of the application ends up.
type Placement string

// The placements.
const (
	InParts   Placement = "parts"     // each part has its own rows
	InParent  Placement = "parent"    // the parent computes or stores it alone
	Merged    Placement = "merged"    // the parent combines the parts' partial results
	Collected Placement = "collected" // as InParts, and the parent has the rows of all parts
	Refused   Placement = "refused"
)

// Object reports on a relation of the application, or on a refused statement.
type Object struct {
	Name      string    `json:"name"`
	Line      int       `json:"line"`
	Placement Placement `json:"placement"`
	Reason    string    `json:"reason,omitempty"` // why it is refused
	Notes     []string  `json:"notes,omitempty"`
}

// Result is a split application.
type Result struct {
	Objects []Object `json:"objects"`
	// Part and Parent are the statements for every part and for the parent, without semicolons.
	Part   []string `json:"part,omitempty"`
	Parent []string `json:"parent,omitempty"`
	// PartExports and ParentExports are the SQL names of the relations that the other side reads.
	PartExports   []string `json:"part_exports,omitempty"`
	ParentExports []string `json:"parent_exports,omitempty"`
}

// ErrRefused reports a valid application that cannot be split.
var ErrRefused = errors.New("the application cannot be split")

// Script returns statements as the text of a SQL file.
func Script(statements []string) string {
	if len(statements) == 0 {
		return ""
	}
	return strings.Join(statements, ";\n\n") + ";\n"
}

type splitter struct {
	Options
	whole, part, parent network // whole is the application on a single network

	placed    map[uint32]distribution // by id in whole
	copied    map[uint32]bool         // the relations that the parts mirror, by id in whole
	counted   map[uint32]bool         // the views with a parts column, by id in parent
	names     map[string]bool         // every identifier in use
	functions map[string]string       // the names given to helper functions
	keyType   value.Type
	object    *Object // of the current statement
	result    Result
}

// Split divides the statements of a SQL file. If the error is ErrRefused, the result has no
// statements, and its Objects give all reasons. With any other error the result is nil.
func Split(text string, o Options) (*Result, error) {
	o.Parent, o.Collect = cmp.Or(o.Parent, "parent"), slices.Clone(o.Collect)
	if err := o.check(); err != nil {
		return nil, err
	}
	s := &splitter{
		Options: o, placed: map[uint32]distribution{}, copied: map[uint32]bool{},
		counted: map[uint32]bool{}, names: map[string]bool{}, functions: map[string]string{},
	}
	s.whole.cat, s.part.cat, s.parent.cat = catalog.New(), catalog.New(), catalog.New()
	statements, err := s.read(strings.TrimPrefix(text, "\ufeff"))
	if err != nil {
		return nil, err
	}
	var reasons []string
	for _, st := range statements {
		s.object = &Object{Line: st.line, Name: st.tokens[:min(3, len(st.tokens))].String()}
		if st.bound, err = s.whole.bind(st.Text); err != nil && len(reasons) == 0 {
			return nil, located(err, st.Text, st.line)
		}
		if err == nil {
			err = s.place(st)
		}
		if err != nil {
			s.object.Placement, s.object.Reason, s.object.Notes = Refused, err.Error(), nil
			reasons = append(reasons, fmt.Sprintf("line %d: %s: %v", st.line, s.object.Name, err))
		}
		if s.object.Placement != "" {
			s.result.Objects = append(s.result.Objects, *s.object)
		}
	}
	switch {
	case len(reasons) > 0:
		return &Result{Objects: s.result.Objects},
			fmt.Errorf("%w:\n%s", ErrRefused, strings.Join(reasons, "\n"))
	case s.keyType.Kind == value.Null:
		return nil, txt.Errorf("no stream or table has a column %q to split by", o.By)
	case len(s.Collect) > 0:
		return nil, txt.Errorf("there is no view %q to collect", s.Collect[0])
	}
	s.result.Part, s.result.Parent = s.part.script, s.parent.script
	return &s.result, nil
}

func (o *Options) check() error {
	if len(o.Parts) == 0 || len(o.Parts) > MaxParts {
		return fmt.Errorf("there must be 1 to %d parts, not %d", MaxParts, len(o.Parts))
	}
	if o.WaitSeconds < 0 {
		return errors.New("the wait must not be negative")
	}
	names := append([]string{o.Parent}, o.Parts...)
	for i, name := range names {
		if name == "" || len(name) > parse.MaxNameBytes {
			return txt.Errorf("the network name %q must have 1 to %d bytes", name, parse.MaxNameBytes)
		}
		if slices.Contains(names[:i], name) {
			return txt.Errorf("two networks are named %q", name)
		}
	}
	return nil
}

// statement is a statement of the application.
type statement struct {
	sql.Raw
	tokens tokens
	line   int
	bound  sql.Statement
}

// read parses a file, and records its identifiers.
func (s *splitter) read(text string) (out []statement, err error) {
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return nil, errors.New("the file is not valid UTF-8: save it in that encoding")
	}
	pieces, rest, _ := parse.Split(text)
	line := 1
	for _, piece := range append(pieces, rest) {
		before, after, _ := substr.Cut(text, piece)
		line += strings.Count(before, "\n")
		raws, err := sql.Parse(piece)
		if err != nil {
			return nil, located(err, piece, line)
		}
		for _, raw := range raws {
			st := statement{Raw: raw, line: line + strings.Count(piece[:min(raw.Offset, len(piece))], "\n")}
			if st.tokens, err = lex(raw.Text); err != nil {
				return nil, located(err, raw.Text, st.line)
			}
			for _, t := range st.tokens {
				s.names[t.Text] = true
			}
			out = append(out, st)
		}
		text, line = after, line+strings.Count(piece, "\n")
	}
	return out, nil
}

// located adds the line number to an error in a text that starts at the given line.
func located(err error, text string, line int) error {
	if e, ok := errors.AsType[*sql.Error](err); ok && e.Position > 0 {
		runes := []rune(text)
		line += strings.Count(string(runes[:min(e.Position-1, len(runes))]), "\n")
	}
	return fmt.Errorf("line %d: %w", line, err)
}

func (s *splitter) note(format string, args ...any) {
	if text := txt.Sprintf(format, args...); !slices.Contains(s.object.Notes, text) {
		s.object.Notes = append(s.object.Notes, text)
	}
}
