package authn

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// ClientsFile maps the public keys of client certificates to roles.
const ClientsFile = "config/clients"

const clientsHead = "# SHA-256 of a certificate's public key, and its role. " +
	"Change it with weir clients.\n"

// Client is a public key that authenticates as a role.
type Client struct {
	Key  [sha256.Size]byte // SHA-256 of the certificate's SubjectPublicKeyInfo
	Role string
}

func parseClient(line string) (c Client, err error) {
	key, role, _ := strings.Cut(line, " ")
	raw, err := hex.DecodeString(key)
	c.Role = strings.TrimSpace(role)
	if err != nil || len(raw) != len(c.Key) || checkRole(c.Role) != nil {
		return c, errors.New("this is not the SHA-256 of a public key and a role: " +
			"add one with weir clients add")
	}
	copy(c.Key[:], raw)
	return c, nil
}

func (c Client) text() string { return hex.EncodeToString(c.Key[:]) + " " + c.Role }

// keyOf identifies a certificate by its public key, which survives renewal.
func keyOf(c *x509.Certificate) [sha256.Size]byte {
	return sha256.Sum256(c.RawSubjectPublicKeyInfo)
}

// Clients returns the client keys of a home.
func Clients(home string) ([]Client, error) {
	return readFile(filepath.Join(home, ClientsFile), parseClient)
}

var clientsFile = credentials[Client]{ClientsFile, clientsHead, parseClient, Client.text}

// AddClient allows the holder of a certificate's private key to authenticate as a role.
func AddClient(home, role, certificate string) (Client, error) {
	if err := checkRole(role); err != nil {
		return Client{}, err
	}
	text, err := os.ReadFile(certificate)
	if err != nil {
		return Client{}, fmt.Errorf("read the certificate: %w", err)
	}
	block, _ := pem.Decode(text)
	if block == nil || block.Type != "CERTIFICATE" {
		return Client{}, fmt.Errorf("%s has no certificate in PEM form", certificate)
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return Client{}, fmt.Errorf("%s: %w", certificate, err)
	}
	if err := checkValidity(cert); err != nil {
		return Client{}, err
	}
	c := Client{keyOf(cert), role}
	return c, clientsFile.change(home, func(all []Client) ([]Client, error) {
		if !slices.Contains(all, c) {
			all = append(all, c)
		}
		return all, nil
	})
}

// DropClient removes the keys whose digest starts with the given prefix.
func DropClient(home, key string) error {
	return clientsFile.change(home, func(all []Client) ([]Client, error) {
		left := slices.DeleteFunc(slices.Clone(all), func(c Client) bool {
			return len(key) >= MinIDDigits && strings.HasPrefix(c.text(), strings.ToLower(key))
		})
		if len(left) == len(all) {
			return nil, fmt.Errorf("no key begins with %q: weir clients list shows them", key)
		}
		return left, nil
	})
}

// checkValidity returns an error if a certificate has expired or is not yet valid.
func checkValidity(c *x509.Certificate) error {
	switch now := time.Now(); {
	case now.After(c.NotAfter):
		return fmt.Errorf("the client's certificate expired on %s", c.NotAfter.Format(time.DateOnly))
	case now.Before(c.NotBefore):
		return fmt.Errorf("the client's certificate is valid from %s on",
			c.NotBefore.Format(time.DateOnly))
	}
	return nil
}
