package authn

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/internal/atomicfile"
	"weir/internal/tlspin"
)

// Clients pin the certificate itself, so a renewal has two steps: PrepareCertificate makes the next
// one, and ActivateCertificate serves it once the clients trust both.
const (
	NextCertFile = "config/tls.next.pem"
	nextKeyFile  = "config/tls.next.key"
)

// ReadCertificates reads a PEM file with at least one certificate.
func ReadCertificates(path string) ([]*x509.Certificate, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	all, err := tlspin.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

// PrepareCertificate makes a new key, and a certificate with the names of the current one and any
// further ones, valid for a time or, if that is 0, for validYears. One that is already prepared is
// returned instead, because it may have been distributed.
func PrepareCertificate(home string, valid time.Duration, names ...string) (
	*x509.Certificate, error,
) {
	path := filepath.Join(home, NextCertFile)
	if !exists(path) {
		current, err := ReadCertificates(filepath.Join(home, CertFile))
		if err != nil {
			return nil, err
		}
		c := current[0]
		if c.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) != nil {
			return nil, fmt.Errorf("%s was issued by %q: renew it there, and replace the files", CertFile,
				c.Issuer)
		}
		cert, key, err := selfSign(c.Subject.CommonName, valid, append(namesOf(c), names...))
		if err == nil {
			err = atomicfile.Write(filepath.Join(home, nextKeyFile), key)
		}
		if err == nil {
			err = writePublic(path, cert)
		}
		if err != nil {
			return nil, err
		}
	}
	next, err := ReadCertificates(path)
	if err != nil {
		return nil, err
	}
	if missing := MissingNames(next[0], names); len(missing) > 0 {
		return nil, fmt.Errorf("%s is already prepared, without the names %q: activate or delete it",
			path, missing)
	}
	if exists(filepath.Join(home, MembersFile)) {
		err = TrustCertificates(home, next)
	}
	return next[0], err
}

// ActivateCertificate replaces the home's certificate and key with the prepared ones. If it is
// interrupted between the two, the next call finishes.
func ActivateCertificate(home string) (*x509.Certificate, error) {
	at := func(name string) string { return filepath.Join(home, name) }
	if !exists(at(NextCertFile)) {
		return nil, errors.New("no certificate is prepared: run weir tls renew first")
	}
	key := at(nextKeyFile)
	if !exists(key) {
		key = at(KeyFile)
	}
	pair, err := tls.LoadX509KeyPair(at(NextCertFile), key)
	if err == nil && time.Now().After(pair.Leaf.NotAfter) {
		err = errors.New("it has expired")
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w. Delete it, and run weir tls renew again", at(NextCertFile), err)
	}
	if err := os.Rename(key, at(KeyFile)); err != nil {
		return nil, err
	}
	return pair.Leaf, os.Rename(at(NextCertFile), at(CertFile))
}

// TrustCertificates adds certificates to the home's MembersFile.
func TrustCertificates(home string, certs []*x509.Certificate) error {
	return changeMembers(home, func(all []*x509.Certificate) ([]*x509.Certificate, error) {
		for _, c := range certs {
			if time.Now().After(c.NotAfter) {
				return nil, fmt.Errorf("the certificate of %q expired on %s", c.Subject.CommonName,
					c.NotAfter.Format(time.DateOnly))
			}
			if !slices.ContainsFunc(all, c.Equal) {
				all = append(all, c)
			}
		}
		return all, nil
	})
}

// DistrustCertificate removes the certificate whose fingerprint begins with prefix from the home's
// MembersFile.
func DistrustCertificate(home, prefix string) (removed *x509.Certificate, err error) {
	digits := func(s string) string { return strings.ToUpper(strings.ReplaceAll(s, ":", "")) }
	own, _ := ReadCertificates(filepath.Join(home, CertFile)) // a client's home has none
	err = changeMembers(home, func(all []*x509.Certificate) ([]*x509.Certificate, error) {
		i := slices.IndexFunc(all, func(c *x509.Certificate) bool {
			return strings.HasPrefix(digits(Fingerprint(c)), digits(prefix))
		})
		if i < 0 || len(digits(prefix)) < MinIDDigits {
			return nil, fmt.Errorf("%q is not the first %d or more digits of a trusted fingerprint: "+
				"weir tls list shows them", prefix, MinIDDigits)
		}
		removed = all[i]
		if all = slices.DeleteFunc(all, removed.Equal); len(all) == 0 ||
			slices.ContainsFunc(own, removed.Equal) {
			return nil, errors.New("that certificate is the node's own, or the only trusted one")
		}
		return all, nil
	})
	return removed, err
}

type certificateEdit func([]*x509.Certificate) ([]*x509.Certificate, error)

func changeMembers(home string, edit certificateEdit) error {
	path := filepath.Join(home, MembersFile)
	unlock, err := atomicfile.Lock(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer unlock()
	all, err := ReadCertificates(path)
	if !exists(path) { // commands have trusted the home's own certificate so far
		all, _ = ReadCertificates(filepath.Join(home, CertFile))
	} else if err != nil {
		return err
	}
	if all, err = edit(all); err != nil {
		return err
	}
	var text []byte
	for _, c := range all {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	return writePublic(path, text)
}

func writePublic(path string, text []byte) error {
	if err := atomicfile.Write(path, text); err != nil {
		return err
	}
	return os.Chmod(path, 0o644)
}
