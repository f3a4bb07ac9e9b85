package authn

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"

	"weir/app/tx"
	"weir/client/api"
	"weir/internal/tlspin"
	"weir/node/config"
	"weir/node/oidc"
	"weir/node/pgwire"
)

var _ pgwire.CustomerVerifier = (*Authenticator)(nil)

// ServeCustomers makes the authenticator accept customers. org returns the organisation of the
// node, or "" if it has none. It must be called before the first use, and after Provider is set.
func (d *Authenticator) ServeCustomers(home string, c config.Customers, org func() string) error {
	d.customers, d.org = c, org
	if d.Provider != nil {
		d.Provider.CustomerClaim = c.Claim
	}
	if c.CA == "" {
		return nil
	}
	d.customerCAs = &file[*x509.Certificate]{
		path: config.Resolve(home, c.CA), log: d.members.log,
		load: func(path string) ([]*x509.Certificate, error) {
			text, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			return tlspin.Parse(text)
		},
	}
	if _, err := d.customerCAs.load(d.customerCAs.path); err != nil {
		return fmt.Errorf("ca of [customers] in weir.toml: %w", err)
	}
	d.customerCAs.read()
	return nil
}

// checkSubject returns an error unless this node can vouch for a subject.
func (d *Authenticator) checkSubject(subject string) *api.Error {
	own := d.org()
	if own == "" {
		return &api.Error{
			Status: http.StatusServiceUnavailable, SQLState: "57P03",
			Message: "this node belongs to no organisation, so it cannot vouch for customers",
			Hint:    "Wait until it has caught up, or register it with weir org register.",
		}
	}
	org, err := tx.SubjectOrg(subject)
	if err != nil {
		return unauthorized(err.Error(), "")
	}
	if org != own {
		return unauthorized(fmt.Sprintf("this node cannot vouch for a customer of %q", org),
			fmt.Sprintf("The subjects of its customers begin with %s/.", own))
	}
	return nil
}

// subjectNamed returns the subject of this node's customer with a name.
func (d *Authenticator) subjectNamed(name string) (string, *api.Error) {
	subject := d.org() + "/" + name
	if refusal := d.checkSubject(subject); refusal != nil {
		return "", refusal
	}
	return subject, nil
}

// oidcSubject returns the subject of an OpenID token's holder in a role, or "" if the role is not
// that of the customers.
func (d *Authenticator) oidcSubject(id oidc.Identity, role string) (string, *api.Error) {
	if d.customers.Claim == "" || role != d.customers.Role {
		return "", nil
	}
	if id.Customer == "" {
		return "", unauthorized(fmt.Sprintf(
			"the OpenID token must have one string in the claim %q", d.customers.Claim),
			"An email address counts only if it is verified.")
	}
	return d.subjectNamed(id.Customer)
}

// customerAuthorities returns the certificates that sign those of customers.
func (d *Authenticator) customerAuthorities() []*x509.Certificate {
	if d.customerCAs == nil {
		return nil
	}
	return d.customerCAs.read()
}

// certifiedSubject returns the subject of a client's certificate, or "" if it is no customer's.
func (d *Authenticator) certifiedSubject(state *tls.ConnectionState) (string, *api.Error) {
	authorities := d.customerAuthorities()
	if len(authorities) == 0 || state == nil || len(state.PeerCertificates) == 0 {
		return "", nil
	}
	cert, opts := state.PeerCertificates[0], x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(),
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	for _, c := range authorities {
		opts.Roots.AddCert(c)
	}
	for _, c := range state.PeerCertificates[1:] {
		opts.Intermediates.AddCert(c)
	}
	_, err := cert.Verify(opts)
	if _, foreign := errors.AsType[x509.UnknownAuthorityError](err); foreign {
		return "", nil
	} else if err != nil {
		return "", unauthorized("the client's certificate is not valid: "+err.Error(), "")
	}
	field := cmp.Or(d.customers.NameField, config.CommonName)
	names := customerNames(cert, field)
	if len(names) != 1 || names[0] == "" {
		return "", unauthorized("a customer's certificate must have exactly one "+field, "")
	}
	return d.subjectNamed(names[0])
}

func customerNames(cert *x509.Certificate, field string) (names []string) {
	switch field {
	case config.EmailName:
		return cert.EmailAddresses
	case config.DNSName:
		return cert.DNSNames
	case config.URIName:
		for _, u := range cert.URIs {
			names = append(names, u.String())
		}
		return names
	}
	return []string{cert.Subject.CommonName}
}

// wireRefusal converts a refusal, which may be nil, for a PostgreSQL client.
func wireRefusal(e *api.Error) error {
	if e == nil {
		return nil
	}
	return &pgwire.Error{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint}
}

// VerifyCustomerToken implements pgwire.CustomerVerifier.
func (d *Authenticator) VerifyCustomerToken(l *pgwire.Login, token string) error {
	c, expires, refusal := d.customerBearer(token)
	if l.Subject = c.subject; refusal != nil {
		return wireRefusal(refusal)
	}
	if c.Role != l.User {
		return authError(
			fmt.Sprintf("the customer's token gives the role %q, not %q", c.Role, l.User), "")
	}
	l.Customer, l.Expires = c.Subject, expires
	return nil
}

// VerifyCustomerCertificate implements pgwire.CustomerVerifier.
func (d *Authenticator) VerifyCustomerCertificate(l *pgwire.Login) error {
	if l.User != d.customers.Role || l.Operator {
		return nil
	}
	if refusal := d.checkRevoked(l.TLS); refusal != nil {
		return wireRefusal(refusal)
	}
	subject, refusal := d.certifiedSubject(l.TLS)
	if subject != "" {
		l.Method, l.Customer, l.Subject = methodCertificate, subject, subject
		l.Expires = l.TLS.PeerCertificates[0].NotAfter
	}
	return wireRefusal(refusal)
}
