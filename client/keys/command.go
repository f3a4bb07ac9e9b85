package keys

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
)

// commandPrefix limits key files to programs that were installed as signers, as with age's plugins.
const commandPrefix = "weir-signer-"

// Command refers to a key behind the program weir-signer-NAME in PATH. With the arguments
// "public ID" it prints the public key, and with "sign ID" the signature of its standard input.
type Command struct {
	Name string `json:"name"`
	ID   string `json:"id"`
}

var (
	commandName = regexp.MustCompile(`^[a-zA-Z0-9_-]+$`)
	// An id has no meaning to a shell and is no option, so it is safe even in a careless script.
	commandID = regexp.MustCompile(`^[a-zA-Z0-9/][a-zA-Z0-9_./:@=+-]*$`)
)

func (c *Command) validate() error {
	if !commandName.MatchString(c.Name) {
		return fmt.Errorf("%q is not the name of a signing command: install the program in PATH as "+
			"%sNAME, and give only NAME", c.Name, commandPrefix)
	}
	if !commandID.MatchString(c.ID) {
		return fmt.Errorf("%q is not a valid key id: use letters, digits and /, and after the first "+
			"character also _.:@=+-", c.ID)
	}
	return nil
}

// AddCommand stores a reference to the key of a signing command. It fails if the name is taken.
func (ks Keys) AddCommand(ctx context.Context, name string, c Command) (*Key, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	out, err := run(ctx, nil, nil, commandPrefix+c.Name, "public", c.ID)
	if err != nil {
		return nil, err
	}
	public, err := ParsePublic(out)
	if err != nil {
		return nil, fmt.Errorf("the output of %s%s public: %w", commandPrefix, c.Name, err)
	}
	return ks.addReference(ctx, name, &keyFile{Public: public, Command: &c})
}

func (c *Command) sign(ctx context.Context, message []byte) ([]byte, error) {
	out, err := run(ctx, message, nil, commandPrefix+c.Name, "sign", c.ID)
	if err != nil {
		return nil, err
	}
	for _, b := range append(decodings(out), out) {
		if len(b) == ed25519.SignatureSize {
			return b, nil
		}
	}
	return nil, fmt.Errorf("%s%s printed %d bytes that are no signature: it must print 64 bytes, raw "+
		"or in hexadecimal or base64", commandPrefix, c.Name, len(out))
}

// ParsePublic decodes an Ed25519 public key: 32 bytes in hexadecimal or base64, or a
// SubjectPublicKeyInfo in DER, PEM or base64.
func ParsePublic(text []byte) ([]byte, error) {
	for i, b := range append([][]byte{text}, decodings(text)...) {
		if i > 0 && len(b) == ed25519.PublicKeySize {
			return b, nil
		}
		parsed, _ := x509.ParsePKIXPublicKey(b)
		if public, ok := parsed.(ed25519.PublicKey); ok {
			return public, nil
		}
	}
	return nil, errors.New("this is not an Ed25519 public key in hexadecimal, base64, PEM or DER")
}

// decodings returns the bytes that text can stand for.
func decodings(text []byte) (all [][]byte) {
	text = bytes.TrimPrefix(text, []byte(byteOrderMark))
	if block, _ := pem.Decode(text); block != nil {
		return [][]byte{block.Bytes}
	}
	joined := string(bytes.Join(bytes.Fields(text), nil))
	if b, err := hex.DecodeString(joined); err == nil {
		all = append(all, b)
	}
	if b, err := base64.StdEncoding.DecodeString(joined); err == nil {
		all = append(all, b)
	}
	return all
}
