package witness

import (
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"unicode/utf8"

	cosignature "github.com/transparency-dev/formats/note"
	"github.com/transparency-dev/formats/witness"
	"golang.org/x/mod/sumdb/note"
)

// Origin identifies a log: that of a chain's headers from height First on.
type Origin struct {
	ChainID string
	First   int64
}

func (o Origin) String() string { return fmt.Sprintf("weir/%s/%d", o.ChainID, o.First) }

// ParseOrigin parses the result of Origin.String.
func ParseOrigin(text string) (o Origin, err error) {
	if i := strings.LastIndexByte(text, '/'); i >= 0 {
		o.ChainID = strings.TrimPrefix(text[:i], "weir/")
		o.First, err = strconv.ParseInt(text[i+1:], 10, 64)
	}
	if err != nil || o.First < 1 || o.String() != text {
		return o, fmt.Errorf("%q is not a log of Weir: use the line that weir witness init prints", text)
	}
	return o, nil
}

// Witness is a party that cosigns checkpoints.
type Witness struct {
	Name string // in the policy
	URL  string
	Key  note.Verifier
}

// Policy says which cosignatures a checkpoint needs.
type Policy struct {
	Origin    Origin
	Logs      []note.Verifier // the keys of the nodes that publish the log; any one suffices
	Witnesses []Witness
	quorum    witness.Group
}

// ReadPolicy reads a policy file.
func ReadPolicy(path string) (*Policy, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the witness policy: %w", err)
	}
	p, err := ParsePolicy(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

// ParsePolicy parses a policy in the format of Sigsum and Tessera.
func ParsePolicy(text string) (p *Policy, err error) {
	if strings.ContainsRune(text, 0) || !utf8.ValidString(text) {
		return nil, errors.New("the policy is not UTF-8 text: save it as UTF-8")
	}
	text = strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n").Replace(text)
	p = &Policy{}
	if p.quorum, err = witness.ParsePolicy([]byte(text)); err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		if err := p.add(strings.Fields(line), seen); err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	switch {
	case len(p.Logs) == 0:
		return nil, errors.New("the policy names no log: add the line that weir witness init prints")
	case p.quorum.Satisfied(nil):
		return nil, errors.New("the policy's quorum needs no witness")
	}
	return p, nil
}

// add records the keys of a line that the library has accepted. It refuses repetitions, by which
// one witness would count as several.
func (p *Policy) add(fields []string, seen map[string]bool) (err error) {
	var unique []string
	switch {
	case len(fields) < 2:
	case fields[0] == "log":
		key, err := note.NewVerifier(fields[1])
		if err != nil {
			return fmt.Errorf("the log's key: %w", err)
		}
		if len(p.Logs) > 0 && key.Name() != p.Logs[0].Name() {
			return errors.New("all logs must have the same name, or each could have its own history")
		}
		if p.Origin, err = ParseOrigin(key.Name()); err != nil {
			return err
		}
		p.Logs, unique = append(p.Logs, key), fields[1:2]
	case fields[0] == "witness":
		w := Witness{Name: fields[1], URL: fields[3]}
		if w.Key, err = cosignature.NewVerifierForCosignatureV1(fields[2]); err != nil {
			return err
		}
		key, err := base64.StdEncoding.DecodeString(strings.SplitN(fields[2], "+", 3)[2])
		if err != nil {
			return err
		}
		// Without the algorithm's byte, which has two values for Ed25519.
		p.Witnesses, unique = append(p.Witnesses, w), []string{fmt.Sprintf("key %x", key[1:])}
	case fields[0] == "group":
		unique = fields[3:]
	case fields[0] == "quorum":
		unique = fields[:1]
	}
	for _, word := range unique {
		if seen[word] {
			return fmt.Errorf("%.60q is used twice", word)
		}
		seen[word] = true
	}
	return nil
}
