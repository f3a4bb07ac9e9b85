package authn

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/xdg-go/scram"

	"weir/internal/tlspin"
	"weir/node/auditlog"
	"weir/node/config"
	"weir/node/oidc"
	"weir/node/pgwire"
)

// Authenticator authenticates the clients of a node, using the credential files in its home.
type Authenticator struct {
	// These may be set before the first use. A Provider needs HasRole.
	Provider *oidc.Provider
	HasRole  func(name string) (bool, error)
	// Removed reports whether a certificate with these names may be that of a former member.
	Removed func(names []string) bool
	Audit   *auditlog.Log
	// LocalRole returns the role of a trusted HTTP client that has no credentials, or "".
	LocalRole func() string

	throttle  *throttle
	failures  atomic.Uint64
	exchanges chan struct{} // the sign-ins that are at the provider

	access    *config.Access
	tokenHint string                // where a client gets a token
	secret    []byte                // for the mock verifiers of unknown roles
	operator  *file[operatorSecret] // empty if the home has no operator password
	passwords *file[password]
	clients   *file[Client]
	tokens    *file[Token]
	members   *file[*x509.Certificate] // certificates of members' nodes, which may connect anonymously
	revoked   *file[revocations]       // nil without revocation lists

	customers    config.Customers
	org          func() string // see ServeCustomers
	customerFile *file[customerEntry]
	customerCAs  *file[*x509.Certificate] // nil if certificates give no subjects
}

var _ pgwire.Authenticator = (*Authenticator)(nil)

// Open loads the credential files of a home, and fails if one is unreadable. If access is nil, no
// authentication is required.
func Open(home string, access *config.Access, log *slog.Logger) (*Authenticator, error) {
	_, err1 := readFile(filepath.Join(home, PasswordsFile), parsePassword)
	_, err2 := Clients(home)
	_, err3 := Tokens(home)
	_, err4 := readFile(filepath.Join(home, CustomersFile), parseCustomerEntry)
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return nil, err
	}
	d := &Authenticator{
		access: access, secret: secretOf(home),
		tokenHint: "The node's operator can create one with weir token create. Send it",
		throttle:  newThrottle(), exchanges: make(chan struct{}, concurrentExchanges),
		operator:     operatorFile(home, log),
		passwords:    lineFile(home, PasswordsFile, parsePassword, log),
		clients:      lineFile(home, ClientsFile, parseClient, log),
		tokens:       lineFile(home, TokensFile, parseToken, log),
		customerFile: lineFile(home, CustomersFile, parseCustomerEntry, log),
		org:          func() string { return "" },
		LocalRole:    func() string { return "" },
		members: &file[*x509.Certificate]{
			path: filepath.Join(home, MembersFile), load: loadMembers, log: log,
		},
	}
	d.passwords.read() // load now, so there is a fallback if the next version is damaged
	d.clients.read()
	d.tokens.read()
	d.members.read()
	d.customerFile.read()
	return d, nil
}

// secretOf derives a secret from the node key, so that it is stable across restarts.
func secretOf(home string) []byte {
	b, err := os.ReadFile(filepath.Join(home, "config", "node_key.json"))
	if err != nil {
		b = make([]byte, sha256.Size)
		rand.Read(b) // never fails
	}
	h := hmac.New(sha256.New, b)
	h.Write([]byte("weir/doors"))
	return h.Sum(nil)
}

// loadMembers reads the certificates of the members' nodes.
func loadMembers(path string) ([]*x509.Certificate, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return tlspin.Parse(text)
}

// trusts reports whether a client at addr needs no credentials.
func (d *Authenticator) trusts(addr net.Addr) bool {
	return d.access == nil || d.access.TrustLocal && isLocal(addr)
}

// isLocal reports whether a client connects from a loopback address.
func isLocal(addr net.Addr) bool {
	if addr == nil {
		return false
	}
	host, _, err := net.SplitHostPort(addr.String())
	ip := net.ParseIP(host)
	return err == nil && ip != nil && ip.IsLoopback()
}

func authError(message, hint string) error {
	return &pgwire.Error{SQLState: "28000", Message: message, Hint: hint}
}

// checkConnection returns an error if no credentials are accepted over a connection.
func (d *Authenticator) checkConnection(v pgwire.AuthRequest) error {
	if v.TLS == nil && !isLocal(v.Addr) {
		return authError("connections from other machines need TLS",
			"Connect with sslmode=require, or with sslmode=verify-full and the node's certificate.")
	}
	return wireRefusal(d.checkRevoked(v.TLS))
}

// Admit implements pgwire.Authenticator.
func (d *Authenticator) Admit(v pgwire.AuthRequest) (*scram.StoredCredentials, error) {
	if d.trusts(v.Addr) {
		return nil, nil
	}
	if err := d.checkConnection(v); err != nil {
		return nil, err
	}
	roles, err := d.rolesOf(v.TLS)
	if err != nil {
		return nil, authError(err.Error(), "")
	}
	if slices.Contains(roles, v.User) {
		return nil, nil
	}
	verifier := mockVerifier(d.secret, v.User)
	if v.Operator {
		for _, s := range d.operator.read() {
			verifier = &s.verifier
		}
		return verifier, nil
	}
	for _, p := range d.passwords.read() { // no early exit, so timing does not reveal the role
		if p.role == v.User || p.role == anyRole {
			verifier = &p.StoredCredentials
		}
	}
	return verifier, nil
}

// rolesOf returns the roles that a client's certificate authenticates.
func (d *Authenticator) rolesOf(state *tls.ConnectionState) (roles []string, err error) {
	if state == nil || len(state.PeerCertificates) == 0 {
		return nil, nil
	}
	cert := state.PeerCertificates[0]
	key := keyOf(cert)
	for _, c := range d.clients.read() {
		if c.Key == key {
			roles = append(roles, c.Role)
		}
	}
	if len(roles) > 0 {
		err = checkValidity(cert)
	}
	return roles, err
}
