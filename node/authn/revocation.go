package authn

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync"
	"time"

	"weir/client/api"
	"weir/node/config"
	"weir/node/pgwire"
)

// This file ends the sessions and requests whose credentials are no longer valid.

// Recheck is pgwire.Config.Recheck. The server itself ends a session when its login expires.
func (d *Authenticator) Recheck(l *pgwire.Login) error {
	if refusal := d.checkStanding(l.TLS, l.User); refusal != nil {
		return wireRefusal(refusal)
	}
	switch l.Method {
	case pgwire.MethodOIDC, pgwire.MethodOAuth: // an OpenID token cannot be revoked
		return nil
	case pgwire.MethodToken:
		_, _, refusal := d.customerBearer(l.Token)
		return wireRefusal(refusal)
	case methodCertificate:
		if subject, refusal := d.certifiedSubject(l.TLS); refusal != nil || subject == l.Customer {
			return wireRefusal(refusal)
		}
	default:
		now, err := d.Admit(l.AuthRequest)
		if err != nil || now == nil ||
			l.Verifier != nil && bytes.Equal(now.StoredKey, l.Verifier.StoredKey) {
			return err
		}
	}
	return authError("its credentials were changed or revoked", "")
}

// checkStanding refuses a revoked certificate and a dropped role. role may be empty.
func (d *Authenticator) checkStanding(state *tls.ConnectionState, role string) *api.Error {
	if role != "" && d.HasRole != nil {
		// A node that cannot read its state answers nothing from it either.
		if exists, err := d.HasRole(role); err == nil && !exists {
			return unauthorized(fmt.Sprintf("role %q does not exist", role), "")
		}
	}
	return d.checkRevoked(state)
}

// recheckInterval is how long a changefeed that gets no blocks outlives its credentials.
const recheckInterval = time.Second

// serveWhileValid cancels a request, with the refusal as the cause, once its caller's Recheck
// fails.
func serveWhileValid(next http.Handler, w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancelCause(r.Context())
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel(nil)
	watcher.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(recheckInterval):
				if err := CallerOf(ctx).Recheck(); err != nil {
					cancel(err)
				}
			}
		}
	})
	next.ServeHTTP(w, r.WithContext(ctx))
}

// revocations is a set of certificates, each by its issuer and its serial number.
type revocations map[[2]string]bool

// ReadRevocations makes the authenticator refuse the certificates that the revocation lists in a
// file name. It must be called before the first use.
func (d *Authenticator) ReadRevocations(home, name string) error {
	if name == "" {
		return nil
	}
	path := config.Resolve(home, name)
	if _, err := loadRevocations(path); err != nil {
		return fmt.Errorf("crl of [tls] in weir.toml: %w", err)
	}
	d.revoked = &file[revocations]{path: path, load: loadRevocations, log: d.members.log}
	d.revoked.read()
	return nil
}

// loadRevocations checks neither the signatures nor the dates of the lists: the operator has
// installed them, and they can only exclude clients.
func loadRevocations(path string) ([]revocations, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var all []revocations
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		list, err := x509.ParseRevocationList(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		set := revocations{}
		for _, e := range list.RevokedCertificateEntries {
			set[[2]string{string(list.RawIssuer), e.SerialNumber.String()}] = true
		}
		all = append(all, set)
	}
	if len(all) == 0 {
		return nil, errors.New(path + " has no revocation list in PEM form")
	}
	return all, nil
}

// checkRevoked refuses a client whose certificate, or that of an authority above it, is revoked.
func (d *Authenticator) checkRevoked(state *tls.ConnectionState) *api.Error {
	if d.revoked == nil || state == nil {
		return nil
	}
	for _, set := range d.revoked.read() {
		for _, c := range state.PeerCertificates {
			if set[[2]string{string(c.RawIssuer), c.SerialNumber.String()}] {
				return unauthorized("the client's certificate was revoked", "")
			}
		}
	}
	return nil
}
