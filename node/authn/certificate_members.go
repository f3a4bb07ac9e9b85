package authn

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/client"
	"weir/internal/tlspin"
)

// Members trusts the certificates of the members of a home's network, and shows the home's own to
// those who ask: nil, which trusts whom the machine does, if the home has none of others.
func Members(home string) (*tls.Config, error) {
	path := filepath.Join(home, MembersFile)
	if !exists(path) {
		return nil, nil
	}
	c, err := tlspin.File(path)
	if err != nil || !exists(filepath.Join(home, CertFile)) {
		return c, err
	}
	own, err := tls.LoadX509KeyPair(filepath.Join(home, CertFile), filepath.Join(home, KeyFile))
	if err != nil {
		return nil, fmt.Errorf("the node's own certificate: %w", err)
	}
	c.Certificates = []tls.Certificate{own}
	return c, nil
}

// Trust adds certificates, as PEM, to those that a home trusts.
func Trust(home string, certs []byte) error {
	path := filepath.Join(home, MembersFile)
	has, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the members' certificates: %w", err)
	}
	if bytes.Contains(has, bytes.TrimSpace(certs)) {
		return nil
	}
	if len(has) > 0 && has[len(has)-1] != '\n' {
		has = append(has, '\n')
	}
	if err := os.WriteFile(path, append(has, certs...), 0o644); err != nil {
		return fmt.Errorf("store the members' certificates: %w", err)
	}
	return nil
}

// Introduce makes a client trust the certificates of a file, and show that of a home, if it has
// one. An empty file means those that the home trusts, or else whom the machine does.
func Introduce(c *client.Client, home, file string) error {
	cert := filepath.Join(home, CertFile)
	for _, name := range []string{filepath.Join(home, MembersFile), cert} {
		if file == "" && exists(name) {
			file = name
		}
	}
	if file == "" {
		return nil
	}
	if err := c.Trust(file); err != nil || !exists(cert) {
		return err
	}
	return c.Identify(cert, filepath.Join(home, KeyFile))
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return !errors.Is(err, fs.ErrNotExist)
}
