package library

import (
	"strings"

	"weir/internal/invariant"
	"weir/stream/fn"
)

// spelling maps between functions and their SQL syntax, as collected from their declarations.
type spelling struct {
	operators map[string]string // function name by symbol; unary symbols have a prefix
	aliases   map[string]string // function name by alias
	unnamed   map[string]bool   // functions that are available only as operators
	written   map[string]string // the result of Written, by function name
}

func newSpelling() spelling {
	return spelling{
		operators: map[string]string{}, aliases: map[string]string{},
		unnamed: map[string]bool{}, written: map[string]string{},
	}
}

// learn records the syntax that an overload declares.
func (s *spelling) learn(f *fn.Form) {
	if f.About == nil {
		return
	}
	for _, symbol := range f.Symbols {
		name := s.operators[symbol]
		invariant.Check(name == "" || name == f.Name, "%s means %s and %s", symbol, name, f.Name)
		if name == "" {
			s.operators[symbol] = f.Name
		}
	}
	for _, alias := range f.Aliases {
		name := s.aliases[alias]
		invariant.Check(name == "" || name == f.Name, "%s means %s and %s", alias, name, f.Name)
		s.aliases[alias] = f.Name
	}
	if f.Unnamed {
		s.unnamed[f.Name] = true
	}
	if f.Written != "" {
		s.written[f.Name] = f.Written
	}
}

// Written returns the SQL syntax of a function with %s for each operand, such as "%s IS NULL". It
// returns "" for a function that uses ordinary call syntax.
func Written(name string) string { return library.written[name] }

// Symbol returns the infix operator of a function, or "" if it has none.
func Symbol(name string) string {
	rest, before := strings.CutPrefix(Written(name), "%s ")
	symbol, between := strings.CutSuffix(rest, " %s")
	if !before || !between {
		return ""
	}
	return symbol
}
