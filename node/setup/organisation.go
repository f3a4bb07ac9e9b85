package setup

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/keys"
	"weir/internal/tlspin"
)

// Limits of an organisation's file.
const (
	maxNameBytes = 32       // name of an organisation or of its node
	maxFileBytes = 64 << 10 // its file, and also network.toml
)

// format is the version of the file format.
const format = 1

// signContext is the domain separator for the admin key's signature.
const signContext = "weir organisation\n"

// Organisation holds the contents of NAME.org.json: an organisation's public keys and address.
type Organisation struct {
	Format    int      `json:"format"`
	Name      string   `json:"organisation"`
	Admin     auth.Key `json:"admin_key"` // for voting and changing keys
	Role      auth.Key `json:"role_key"`
	Gateway   auth.Key `json:"gateway_key"`
	Validator auth.Key `json:"validator_key"`
	Node      string   `json:"node"` // the node's name
	NodeID    string   `json:"node_id"`
	Address   string   `json:"address"` // HOST:PORT for other nodes
	// Certificate is the PEM certificate of the node's HTTP API. The other members pin it.
	Certificate string  `json:"certificate"`
	Signature   api.Hex `json:"signature,omitempty"` // by Admin, over all other fields
}

// Peer returns the node's address as ID@HOST:PORT.
func (o *Organisation) Peer() string { return o.NodeID + "@" + o.Address }

// signBytes returns the bytes that the admin key signs.
func (o *Organisation) signBytes() ([]byte, error) {
	bare := *o
	bare.Signature = nil
	text, err := json.Marshal(bare)
	if err != nil {
		return nil, fmt.Errorf("encode organisation %s: %w", o.Name, err)
	}
	return append([]byte(signContext), text...), nil
}

// sign sets the signature.
func (o *Organisation) sign(ctx context.Context, admin *keys.Key) error {
	text, err := o.signBytes()
	if err != nil {
		return err
	}
	if admin.Private == nil {
		text = digestOf(text)
	}
	o.Signature, err = admin.Sign(ctx, text)
	return err
}

// digestOf returns what a token or KMS signs in place of signBytes, which can be too long for it.
func digestOf(signBytes []byte) []byte {
	return fmt.Appendf(nil, "%ssha256 %x", signContext, sha256.Sum256(signBytes))
}

// Text returns the contents of the file.
func (o *Organisation) Text() ([]byte, error) {
	text, err := json.MarshalIndent(o, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("encode organisation %s: %w", o.Name, err)
	}
	return append(text, '\n'), nil
}

// ReadOrganisation reads and validates an organisation's file.
func ReadOrganisation(path string) (*Organisation, error) {
	text, err := readFile(path)
	if err != nil {
		return nil, err
	}
	o, err := parseOrganisation(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	return o, nil
}

func readFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxFileBytes+1))
	if err == nil && len(text) > maxFileBytes {
		err = fmt.Errorf("%s has more than %d bytes, the fixed limit for such a file", path, maxFileBytes)
	}
	return text, err
}

// parseOrganisation parses a file and performs all checks that need no other file.
func parseOrganisation(text []byte) (*Organisation, error) {
	o := new(Organisation)
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(o); err != nil {
		return nil, fmt.Errorf("this is not a file written by weir org new: %w", err)
	}
	if o.Format != format {
		return nil, fmt.Errorf("the file has format %d, but this release reads format %d: use the "+
			"same release everywhere", o.Format, format)
	}
	if err := o.check(); err != nil {
		return nil, err
	}
	signed, err := o.signBytes()
	if err != nil {
		return nil, err
	}
	if !ed25519.Verify(o.Admin[:], signed, o.Signature) &&
		!ed25519.Verify(o.Admin[:], digestOf(signed), o.Signature) {
		return nil, errors.New("the signature is wrong: the file was changed after weir org new wrote " +
			"it. Ask the organisation for it again")
	}
	return o, nil
}

// reserved lists the names that are already used for keys in a home or for roles of the network.
var reserved = []string{"admin", "gateway", "network", "public", "postgres", "weir"}

// checkName validates the name of an organisation or node, which is also used as a role, schema and
// file name.
func checkName(what, name string) error {
	ok := name != "" && len(name) <= maxNameBytes && name[0] >= 'a' && name[0] <= 'z' &&
		strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_") == ""
	if !ok {
		return fmt.Errorf("%q is not a valid name of %s: use 1 to %d characters a to z, 0 to 9 and _, "+
			"the first a letter", name, what, maxNameBytes)
	}
	if slices.Contains(reserved, name) || strings.HasPrefix(name, "pg_") ||
		strings.HasPrefix(name, "weir_") {
		return fmt.Errorf("%s cannot be called %s: the name has another meaning. Choose another one",
			what, name)
	}
	return nil
}

// checkAddress validates the address at which other nodes reach a node.
func checkAddress(address string) error {
	host, port, err := net.SplitHostPort(address)
	n, bad := strconv.Atoi(port)
	if err != nil || bad != nil || n < 1 || n > 65535 || host == "" ||
		strings.ContainsAny(host, "@, /\t\"") {
		return fmt.Errorf("%q is not an address that others can reach, such as alpha.example:26656",
			address)
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		return fmt.Errorf("%s means every address of a machine: give the one that others can reach",
			address)
	}
	return nil
}

func (o *Organisation) check() error {
	if err := checkName("an organisation", o.Name); err != nil {
		return err
	}
	if err := checkName("a node", o.Node); err != nil {
		return err
	}
	if err := checkAddress(o.Address); err != nil {
		return err
	}
	if id, err := hex.DecodeString(o.NodeID); err != nil || len(id) != 20 ||
		strings.ToLower(o.NodeID) != o.NodeID {
		return fmt.Errorf("%q is not the id of a node", o.NodeID)
	}
	for _, k := range o.keys() {
		if err := tx.CheckKey(k.key[:]); err != nil {
			return fmt.Errorf("the %s key: %w", k.name, err)
		}
	}
	if _, err := tlspin.Parse([]byte(o.Certificate)); err != nil {
		return fmt.Errorf("the certificate: %w", err)
	}
	return nil
}

// namedKey is a key with the name of its purpose.
type namedKey struct {
	name string
	key  auth.Key
}

func (o *Organisation) keys() []namedKey {
	return []namedKey{
		{"admin", o.Admin}, {"role", o.Role}, {"gateway", o.Gateway}, {"validator", o.Validator},
	}
}
