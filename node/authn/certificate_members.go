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

// Members returns a client TLS configuration that pins the certificates of the network's members
// and presents the home's own certificate. If the home has no MembersFile it returns nil, which
// means the system roots.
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

// Trust adds PEM certificates to those that a home trusts.
func Trust(home string, certs []byte) error {
	path := filepath.Join(home, MembersFile)
	existing, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the members' certificates: %w", err)
	}
	if bytes.Contains(existing, bytes.TrimSpace(certs)) {
		return nil
	}
	if len(existing) > 0 && existing[len(existing)-1] != '\n' {
		existing = append(existing, '\n')
	}
	if err := os.WriteFile(path, append(existing, certs...), 0o644); err != nil {
		return fmt.Errorf("store the members' certificates: %w", err)
	}
	return nil
}

// ConfigureClient makes c trust the certificates in file and present the home's certificate, if
// there is one. If file is empty, c trusts the certificates that the home trusts, or else the
// system roots.
func ConfigureClient(c *client.Client, home, file string) error {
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
