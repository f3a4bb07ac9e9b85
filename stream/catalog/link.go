package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// The options of a linked stream or table, which name its source in the other networks.
const (
	OptionLinkName   = "weir.link.name"
	OptionLinkSchema = "weir.link.schema" // absent for public
	OptionLinkLevel  = "weir.link.level"  // absent if the first import determines it
)

// OptionMaxLag is how far a linked relation may be behind its sources and still be read, in
// microseconds. 0 means any lag.
const OptionMaxLag = "max_lag"

// The default and the least positive value of OptionMaxLag. An import takes a few blocks of each
// network, so a shorter bound could not be kept.
const (
	DefaultMaxLag = 60_000_000
	MinMaxLag     = 10_000_000
)

const (
	// MaxLinkLevel is the length of the longest chain of links.
	MaxLinkLevel = 16
	// UnknownLevel is the level of a linked relation before its first import, and of its views.
	UnknownLevel = 99
	// MaxServerName is the length of a server's name.
	MaxServerName = 63
)

// ValidServerName reports whether a name can be listed in Imports without quoting.
func ValidServerName(name string) bool {
	return name != "" && len(name) <= MaxServerName &&
		strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_-") == ""
}

// NetworkColumn is the first column of a linked relation. It holds the name of the server.
const NetworkColumn = "network"

// Linked reports whether r imports its rows from other networks.
func (r *Relation) Linked() bool {
	return (r.Kind == Stream || r.Kind == Table) && r.Options.Get(OptionLinkName) != ""
}

// MaxLag returns OptionMaxLag of a linked relation. A stream with the option wait goes on without a
// slow source, so it has no bound by default.
func (r *Relation) MaxLag() int64 {
	micros, err := strconv.ParseInt(r.Options.Get(OptionMaxLag), 10, 64)
	if err != nil && r.IdleMicros() == 0 {
		return DefaultMaxLag
	}
	return micros
}

// LinkSource returns the name that the source of a linked relation has in the other networks.
func (r *Relation) LinkSource() (schema, name string) {
	return cmp.Or(r.Options.Get(OptionLinkSchema), PublicName), r.Options.Get(OptionLinkName)
}

// Imports summarises the links that a relation depends on. It is stored in the status of
// a live relation, so every proof of the relation's rows contains it.
type Imports struct {
	// Level is the length of the longest chain of links that leads to the relation, or 0.
	Level int
	// Servers and Problems are sorted. Each keeps maxListed items, followed by More if it had others.
	Servers, Problems []string
	// Stale is the least of the problems that make the relation unreadable, or "".
	Stale string
}

// staleMark follows the servers in the stored form if the next item is Imports.Stale.
const staleMark = " (stale)"

// More ends a truncated list of Imports. No server can have this name.
const More = "and more"

const maxListed = 8

// Merge adds the links of another relation.
func (m *Imports) Merge(o Imports) {
	m.Level = max(m.Level, o.Level)
	m.Servers, m.Problems = mergeListed(m.Servers, o.Servers), mergeListed(m.Problems, o.Problems)
	if m.Stale == "" || o.Stale != "" && o.Stale < m.Stale {
		m.Stale = o.Stale
	}
}

func mergeListed(a, b []string) []string {
	if len(b) == 0 || slices.Equal(a, b) {
		return a
	}
	all := slices.Concat(a, b)
	more := slices.Contains(all, More)
	all = slices.DeleteFunc(all, func(s string) bool { return s == More })
	slices.Sort(all)
	if all = slices.Compact(all); more || len(all) > maxListed {
		return append(all[:min(len(all), maxListed)], More)
	}
	return all
}

// String returns the stored form, such as "level 1: north, south; north is copying".
func (m Imports) String() string {
	if m.Level == 0 {
		return ""
	}
	head := fmt.Sprintf("level %d: %s", m.Level, strings.Join(m.Servers, ", "))
	if m.Stale != "" {
		head += staleMark + "; " + m.Stale
	}
	return strings.Join(append([]string{head}, m.Problems...), "; ")
}

// Imports returns the summary of the links that a live relation depends on.
func (s *Status) Imports() (m Imports) {
	text, ok := strings.CutPrefix(s.Links, "level ")
	if !ok || s.State != Live {
		return m
	}
	parts := strings.Split(text, "; ")
	level, servers, _ := strings.Cut(parts[0], ": ")
	n, _ := strconv.ParseUint(level, 10, 16)
	servers, stale := strings.CutSuffix(servers, staleMark)
	m = Imports{Level: int(n), Servers: strings.Split(servers, ", "), Problems: parts[1:]}
	if stale && len(m.Problems) > 0 {
		m.Stale, m.Problems = m.Problems[0], m.Problems[1:]
	}
	return m
}
