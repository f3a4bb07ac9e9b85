package config

import (
	"errors"
	"fmt"
	"net"
	"strings"
)

// TLS names the PEM files with which the PostgreSQL port and the HTTP API are served. Paths are
// relative to the home. The node reloads the files when they change.
type TLS struct {
	Cert     string `toml:"cert"`
	Key      string `toml:"key"`
	ClientCA string `toml:"client_ca"` // CA for client certificates; empty if none are required
	CRL      string `toml:"crl"`       // revocation lists of client certificates; may be empty
}

// Peers lists the nodes that may connect in addition to those of the network's members.
type Peers struct {
	Admit []string `toml:"admit"` // node ids
}

// MaxAdmitted is the maximum number of ids in Peers.Admit.
const MaxAdmitted = 256

// peerIDSize is the length of a node id in hexadecimal digits.
const peerIDSize = 40

func (t *TLS) check() error {
	if (t.Cert == "") != (t.Key == "") {
		return errors.New("tls.cert and tls.key must both be set, or both be empty")
	}
	if t.ClientCA != "" && t.Cert == "" {
		return errors.New("tls.client_ca needs tls.cert and tls.key")
	}
	return nil
}

func (p *Peers) check() error {
	if len(p.Admit) > MaxAdmitted {
		return fmt.Errorf("peers.admit has %d ids, but the fixed limit is %d", len(p.Admit), MaxAdmitted)
	}
	for _, id := range p.Admit {
		if len(id) != peerIDSize || strings.Trim(id, "0123456789abcdef") != "" {
			return fmt.Errorf("peers.admit has %q, but a node's id has %d digits 0 to 9 and a to f", id,
				peerIDSize)
		}
	}
	return nil
}

// Encrypted reports whether a certificate is configured. If so, the HTTP API is served over TLS and
// PostgreSQL clients can request TLS.
func (c *Config) Encrypted() bool { return c.TLS != nil && c.TLS.Cert != "" }

// Access configures authentication. Clients on other machines must always authenticate.
type Access struct {
	TrustLocal bool `toml:"trust_local"` // local clients need no credentials
	// Reviewed tells an operator's TrustLocal from the one that earlier releases wrote by default.
	Reviewed bool `toml:"reviewed"`
	// OpenRPC serves all of CometBFT's RPC, which reveals every transaction to anyone who can reach
	// it.
	OpenRPC bool `toml:"open_rpc"`
}

// IsLocal reports whether a listen address is reachable only from this machine.
func IsLocal(listen string) bool {
	host, _, _ := net.SplitHostPort(listen)
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// CheckListeners returns an error if other machines can reach a listener that lacks TLS, or if the
// node would trust local clients without its operator having chosen that.
func (c *Config) CheckListeners() (warning string, err error) {
	if a := c.Access; a != nil && a.TrustLocal && !a.Reviewed {
		return "", errors.New("trust_local = true in weir.toml, the default of earlier releases, lets " +
			"every program on this machine act as any role. Set it to false, and give clients " +
			"credentials with weir passwd and weir token create; commands with --home need none. " +
			"To keep it, add reviewed = true under [access]")
	}
	var open []string
	for _, listener := range []struct{ what, listen string }{
		{"PostgreSQL clients connect", c.Listen.PG}, {"the HTTP API listens", c.Listen.HTTP},
	} {
		if listener.listen != "" && !IsLocal(listener.listen) {
			open = append(open, listener.what+" on "+listener.listen)
		}
	}
	if len(open) > 0 && !c.Encrypted() {
		return "", fmt.Errorf("%s without TLS: set cert and key under [tls] in weir.toml, and create "+
			"credentials with weir passwd and weir token, or listen on 127.0.0.1",
			strings.Join(open, " and "))
	}
	return c.metricsWarning(), nil
}

// TrustsLocal reports whether clients on the node's machine need no credentials.
func (c *Config) TrustsLocal() bool { return c.Access != nil && c.Access.TrustLocal }

// metricsWarning returns a warning if other machines can reach the metrics port. That port has
// neither TLS nor authentication, because health checks send no credentials, but the metrics
// contain the names of relations.
func (c *Config) metricsWarning() string {
	if c.Listen.Metrics == "" || IsLocal(c.Listen.Metrics) {
		return ""
	}
	return fmt.Sprintf(
		"anyone who can reach the metrics on %s sees the names of streams and views: let "+
			"only Prometheus and health checks reach it, or listen on 127.0.0.1", c.Listen.Metrics)
}

// writeAccess writes the [access] and [tls] sections, if the configuration has them.
func (c *Config) writeAccess(b *strings.Builder) {
	if c.Access != nil {
		b.WriteString("# Authentication of clients: see weir passwd, weir token and weir clients.\n" +
			"[access]\n")
		writeSetting(b, "Every program on this machine may act as any role, without credentials.",
			"trust_local", c.Access.TrustLocal)
		if c.Access.Reviewed {
			writeSetting(b, "Confirms trust_local, which earlier releases enabled by default.", "reviewed",
				true)
		}
		if c.Access.OpenRPC {
			writeSetting(b, "CometBFT's RPC reveals all transactions to anyone who can reach it.",
				"open_rpc",
				true)
		}
	}
	if c.TLS != nil {
		b.WriteString(
			"# TLS for PostgreSQL and HTTP. Files are relative to the home, and reloaded when they " +
				"change.\n[tls]\n")
		writeSetting(b, "Server certificate with any intermediate certificates. Empty: no TLS.", "cert",
			c.TLS.Cert)
		writeSetting(b, "Private key of the certificate.", "key", c.TLS.Key)
		writeSetting(b, "CAs that sign client certificates. Empty: clients need none.", "client_ca",
			c.TLS.ClientCA)
		if c.TLS.CRL != "" {
			writeSetting(b, "Revocation lists of client certificates, as PEM. Empty: none.", "crl",
				c.TLS.CRL)
		}
	}
}

// URL returns the address of the node's HTTP API for clients on the same machine.
func (c *Config) URL() string {
	scheme := "http"
	if c.Encrypted() {
		scheme = "https"
	}
	host, port, _ := net.SplitHostPort(c.Listen.HTTP)
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return scheme + "://" + net.JoinHostPort(host, port)
}
