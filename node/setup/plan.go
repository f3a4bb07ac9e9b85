package setup

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"weir/app/auth"
	"weir/protocol"
)

// maxNetworkName is the maximum length of a network's name in bytes. It follows from CometBFT's
// limit of 50 bytes for a chain id.
const maxNetworkName = 17

// Example is a commented network.toml.
//
//go:embed network.toml
var Example string

// Plan holds the contents of network.toml, on which the organisations agree before they found a
// network.
type Plan struct {
	Name          string          `json:"name"`
	GenesisTime   time.Time       `json:"genesis_time"`
	Policy        string          `json:"policy"`
	Organisations []string        `json:"organisations"`
	Parameters    auth.Parameters `json:"parameters"`
	// Units is the stake of each organisation, for the policies that use stake.
	Units map[string]uint64 `json:"units,omitempty"`
	// Protocol is the network's initial protocol version, and Draft is that version's draft number.
	Protocol uint32 `json:"protocol_version"`
	Draft    uint32 `json:"draft,omitempty"`
}

// ReadPlan reads and validates a network.toml.
func ReadPlan(path string) (*Plan, error) {
	text, err := readFile(path)
	if err != nil {
		return nil, err
	}
	p, err := parsePlan(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

// parsePlan parses network.toml and performs all checks that need no other file.
func parsePlan(text []byte) (*Plan, error) {
	var file struct {
		Name          string         `toml:"name"`
		GenesisTime   any            `toml:"genesis_time"`
		Policy        string         `toml:"policy"`
		Organisations []string       `toml:"organisations"`
		Parameters    map[string]any `toml:"parameters"`

		Units    map[string]uint64 `toml:"units"`
		Protocol uint32            `toml:"protocol_version"`
	}
	in := toml.NewDecoder(bytes.NewReader(text)).DisallowUnknownFields()
	if err := in.Decode(&file); err != nil {
		if e, ok := errors.AsType[*toml.StrictMissingError](err); ok {
			return nil, fmt.Errorf("unknown settings:\n%s", e.String())
		}
		return nil, err
	}
	if file.Protocol == 0 {
		return nil, fmt.Errorf("protocol_version is missing: add the line protocol_version = %d, above "+
			"any [section]", protocol.Stable)
	}
	if err := CheckNewVersion(file.Protocol); err != nil {
		return nil, fmt.Errorf("protocol_version: %w", err)
	}
	p := &Plan{
		Name: file.Name, Policy: file.Policy, Organisations: file.Organisations,
		Parameters: auth.ParametersOf(file.Protocol), Units: file.Units,
		Protocol: file.Protocol, Draft: protocol.DraftOf(file.Protocol),
	}
	at, ok := file.GenesisTime.(time.Time) // a time without a zone decodes to another type
	if !ok || at.Unix() <= 0 {
		return nil, errors.New("genesis_time must be a time with its zone, such as 2027-01-04T09:00:00Z")
	}
	p.GenesisTime = at.UTC().Truncate(time.Second)
	set, err := json.Marshal(file.Parameters)
	if err != nil {
		return nil, fmt.Errorf("[parameters]: %w", err)
	}
	d := json.NewDecoder(bytes.NewReader(set))
	d.DisallowUnknownFields()
	if err := d.Decode(&p.Parameters); err != nil {
		return nil, fmt.Errorf("[parameters]: %w", err)
	}
	if err := p.check(); err != nil {
		return p, err
	}
	err = cmp.Or(p.Parameters.Check(), p.Parameters.CheckSafe(protocol.For(p.Protocol)))
	if err != nil {
		return nil, fmt.Errorf("[parameters]: %w", err)
	}
	return p, nil
}

func (p *Plan) check() error {
	if p.Name == "" || len(p.Name) > maxNetworkName || p.Name[0] < 'a' || p.Name[0] > 'z' ||
		strings.Trim(p.Name, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return fmt.Errorf("name is %q, but must have 1 to %d characters a to z, 0 to 9 and -, the first "+
			"a letter", p.Name, maxNetworkName)
	}
	if len(p.Organisations) == 0 {
		return errors.New("organisations must list the names of all that found the network")
	}
	for _, o := range p.Organisations {
		if err := checkName("an organisation", o); err != nil {
			return err
		}
	}
	return p.checkPolicy()
}

// checkPolicy checks that every organisation has units if the policy uses stake, and that none has
// otherwise.
func (p *Plan) checkPolicy() error {
	switch p.Policy {
	case auth.Authority:
		if len(p.Units) > 0 {
			return errors.New("[units] has no meaning with the policy authority: leave it out")
		}
		return nil
	case auth.Stake, auth.Delegated:
	default:
		return fmt.Errorf("policy is %q, but must be authority, stake or delegated", p.Policy)
	}
	for _, o := range p.Organisations {
		if p.Units[o] == 0 {
			return fmt.Errorf("[units] must give %s a stake: the policy %s requires it", o, p.Policy)
		}
	}
	if len(p.Units) > len(p.Organisations) {
		return errors.New("[units] has a name that is not among the organisations")
	}
	return nil
}
