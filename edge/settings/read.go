package settings

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"weir/client"
)

// Read parses a configuration file, applies defaults and validates the result. Syntax errors and
// unknown keys are reported with their line.
func Read(path string) (*Settings, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err // the error already names the file
	}
	s, err := Decode(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

// Decode is like Read, but takes the contents of the file.
func Decode(text []byte) (*Settings, error) {
	s := new(Settings)
	d := toml.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	err := d.Decode(s)
	var unknown *toml.StrictMissingError
	var syntax *toml.DecodeError
	switch {
	case errors.As(err, &unknown) && len(unknown.Errors) > 0:
		e := &unknown.Errors[0]
		line, _ := e.Position()
		return nil, fmt.Errorf("line %d: %q is not a known key", line, strings.Join(e.Key(), "."))
	case errors.As(err, &syntax):
		line, _ := syntax.Position()
		return nil, fmt.Errorf("line %d: %s", line, strings.TrimPrefix(syntax.Error(), "toml: "))
	case err != nil:
		return nil, err
	}
	s.applyDefaults()
	return s, s.Check()
}

// applyDefaults fills in the settings that were omitted.
func (s *Settings) applyDefaults() {
	s.Spool.Max = cmp.Or(s.Spool.Max, DefaultMax)
	s.ClockWait = cmp.Or(s.ClockWait, DefaultClockWait)
	if len(s.Network) == 0 {
		s.Network = map[string]Network{"": {Nodes: []string{DefaultNode}}}
	}
	for name, n := range s.Network {
		n.Role = cmp.Or(n.Role, DefaultRole)
		n.Required = cmp.Or(n.Required, new(true))
		s.Network[name] = n
	}
	for i := range s.Source {
		in := &s.Source[i]
		in.Key = cmp.Or(in.Key, in.Name)
		in.Wait = cmp.Or(in.Wait, new(DefaultWait))
	}
}

// Databases returns the sorted names of the networks' databases, with "" for a shared one.
func (s *Settings) Databases() (names []string) {
	for _, n := range s.Network {
		name, _ := client.DatabaseOf(n.Nodes) // invalid URLs are refused when they are used
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// validName matches the valid names of sources, which also serve as producer and directory names.
var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,31}$`)

// Check returns an error if settings are missing or inconsistent.
func (s *Settings) Check() error {
	if len(s.Source) == 0 && len(s.Sink) == 0 {
		return errors.New("there is no [[source]] and no [[sink]], so there is nothing to do")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Network)) {
		if len(s.Network[name].Nodes) == 0 {
			return fmt.Errorf("network %q has no nodes: add nodes = [%q]", name, DefaultNode)
		}
	}
	if err := s.ClockWait.check("clock_wait"); err != nil {
		return err
	}
	seen := map[string]bool{}
	for i := range s.Source {
		in := &s.Source[i]
		if !validName.MatchString(in.Name) {
			return fmt.Errorf("the name of a source must have 1 to 32 letters, digits, - and _, not %q",
				in.Name)
		}
		if seen[in.Name] {
			return fmt.Errorf("two sources have the name %q: each has a producer of its own", in.Name)
		}
		seen[in.Name] = true
		if err := s.checkSource(in); err != nil {
			return fmt.Errorf("source %q: %w", in.Name, err)
		}
	}
	for _, out := range s.Sink {
		err := s.checkRelation(out.From)
		if err == nil {
			_, err = Parse(out.To)
		}
		if err != nil {
			return fmt.Errorf("sink %q: %w", out.Name, err)
		}
	}
	return nil
}

func (s *Settings) checkSource(in *Source) error {
	if in.From == "" {
		return errors.New(`the source has no address: add from = "tcp:127.0.0.1:4001"`)
	}
	if _, err := Parse(in.From); err != nil {
		return err
	}
	if err := in.Wait.check("wait"); err != nil {
		return err
	}
	if !slices.Contains([]string{"", OnConflictReplace, OnConflictRefuse}, in.OnConflict) {
		return fmt.Errorf("on_conflict must be %q or %q, not %q", OnConflictReplace, OnConflictRefuse,
			in.OnConflict)
	}
	if !slices.Contains([]string{"", BadRefuse, BadAside}, in.Bad) {
		return fmt.Errorf("bad must be %q or %q, not %q", BadRefuse, BadAside, in.Bad)
	}
	if len(in.To) == 0 && in.Record == "" && len(in.Serve) == 0 {
		return errors.New(`the source has no target: add to = ["NETWORK.RELATION"]`)
	}
	for _, to := range slices.Concat(in.To, optional(in.Record), optional(in.Gaps)) {
		if err := s.checkRelation(to); err != nil {
			return err
		}
	}
	return s.checkGaps(in)
}

// checkGaps rejects a gaps stream in a network that receives no rows from the source. Such a stream
// would stay empty, and the gaps would only be logged.
func (s *Settings) checkGaps(in *Source) error {
	network, _ := s.Relation(in.Gaps)
	rows := append(slices.Clone(in.To), optional(in.Record)...)
	if in.Gaps == "" || len(rows) == 0 || slices.ContainsFunc(rows, func(to string) bool {
		at, _ := s.Relation(to)
		return at == network
	}) {
		return nil
	}
	return fmt.Errorf("gaps = %q is in network %q, which receives no rows from the source: name a "+
		"relation in one of its target networks", in.Gaps, network)
}

func optional(text string) []string {
	if text == "" {
		return nil
	}
	return []string{text}
}

func (s *Settings) checkRelation(to string) error {
	if to == "" {
		return errors.New("a relation has no name")
	}
	if network, _ := s.Relation(to); network == "" && len(s.Network) > 1 {
		return fmt.Errorf("%q does not name its network: write %s.%s", to,
			slices.Min(slices.Collect(maps.Keys(s.Network))), to)
	}
	return nil
}

// Relation splits NETWORK.RELATION. If there is only one network, its name may be omitted.
func (s *Settings) Relation(to string) (network, relation string) {
	if n, r, ok := strings.Cut(to, "."); ok {
		if _, known := s.Network[n]; known && n != "" {
			return n, r
		}
	}
	if len(s.Network) == 1 {
		for name := range s.Network {
			return name, to
		}
	}
	return "", to
}

// SingleSource returns the settings for a gateway with one source that is given on the command
// line.
func SingleSource(network Network, in Source) (*Settings, error) {
	s := &Settings{Network: map[string]Network{"": network}, Source: []Source{in}}
	s.applyDefaults()
	return s, s.Check()
}
