package config

import (
	"errors"
	"fmt"
	"net"
	"strings"
)

// TLS names the files by which PostgreSQL clients and the HTTP API are served, in PEM form and
// relative to the home. The node reads them again when they change.
type TLS struct {
	Cert     string `toml:"cert"`
	Key      string `toml:"key"`
	ClientCA string `toml:"client_ca"` // who signs the certificates of clients; empty: they need none
}

// Peers says who may connect beside the members of the network.
type Peers struct {
	Admit []string `toml:"admit"` // ids of nodes
}

// MaxAdmitted is the most ids that Peers.Admit may have.
const MaxAdmitted = 256

// peerIDSize is the length of a node's id, in hexadecimal digits.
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
		return fmt.Errorf("peers.admit has %d ids, but may have only %d", len(p.Admit), MaxAdmitted)
	}
	for _, id := range p.Admit {
		if len(id) != peerIDSize || strings.Trim(id, "0123456789abcdef") != "" {
			return fmt.Errorf("peers.admit has %q, but a node's id has %d digits 0 to 9 and a to f", id,
				peerIDSize)
		}
	}
	return nil
}

// Encrypted reports whether there is a certificate: the HTTP API is served over TLS then, and
// PostgreSQL clients may ask for it.
func (c *Config) Encrypted() bool { return c.TLS != nil && c.TLS.Cert != "" }

// Access says who has to prove who he is. Programs on other machines always have to.
type Access struct {
	TrustLocal bool `toml:"trust_local"` // programs on this machine need not
	// OpenRPC serves all of CometBFT's RPC, which shows every transaction to anyone who reaches it.
	OpenRPC bool `toml:"open_rpc"`
}

// IsLocal reports whether only programs of this machine reach an address that a server listens
// on.
func IsLocal(listen string) bool {
	host, _, _ := net.SplitHostPort(listen)
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// CheckDoors refuses doors that other machines reach without TLS, or where nobody has to prove
// who he is. A weir.toml without the sections [tls] or [access] was written before there were
// such: its node goes on, and has to be told about.
func (c *Config) CheckDoors() (warning string, err error) {
	var open []string
	for _, door := range []struct{ what, listen string }{
		{"PostgreSQL clients connect", c.Listen.PG}, {"the HTTP API listens", c.Listen.HTTP},
	} {
		if door.listen != "" && !IsLocal(door.listen) {
			open = append(open, door.what+" on "+door.listen)
		}
	}
	if len(open) == 0 || c.Encrypted() && c.Access != nil {
		return c.namesTold(), nil
	}
	lacks, set := "TLS", "set cert and key under [tls]"
	switch {
	case c.Access == nil && c.Encrypted():
		lacks, set = "authentication", "add the section [access]"
	case c.Access == nil:
		lacks, set = "TLS and authentication", set+" and add the section [access]"
	}
	text := fmt.Sprintf("%s without %s: %s in weir.toml, and let clients in with weir passwd and "+
		"weir token, or listen on 127.0.0.1", strings.Join(open, " and "), lacks, set)
	https := c.TLS != nil && !c.Encrypted() && c.Listen.HTTP != "" && !IsLocal(c.Listen.HTTP)
	if c.Access != nil || https {
		return "", errors.New(text)
	}
	return text, nil
}

// namesTold is the warning about metrics that other machines reach. Their port has neither TLS nor
// passwords, since health checks send none, but metrics have the names of relations.
func (c *Config) namesTold() string {
	if c.Listen.Metrics == "" || IsLocal(c.Listen.Metrics) {
		return ""
	}
	return fmt.Sprintf("whoever reaches the metrics on %s sees the names of streams and views: let "+
		"only Prometheus and health checks reach it, or listen on 127.0.0.1", c.Listen.Metrics)
}

// writeDoors writes the sections [access] and [tls], as far as the configuration has them.
func (c *Config) writeDoors(b *strings.Builder) {
	if c.Access != nil {
		b.WriteString("# Who has to prove who he is: see weir passwd, weir token and weir clients.\n" +
			"[access]\n")
		writeSetting(b, "Programs on this machine prove nothing. Set false behind a proxy.",
			"trust_local", c.Access.TrustLocal)
		if c.Access.OpenRPC {
			writeSetting(b, "CometBFT's RPC shows all transactions to anyone who reaches it.", "open_rpc",
				true)
		}
	}
	if c.TLS != nil {
		b.WriteString("# TLS of both. Files are relative to the home, and read again when they " +
			"change.\n[tls]\n")
		writeSetting(b, "Certificate, and those between it and its authority. Empty: no TLS.", "cert",
			c.TLS.Cert)
		writeSetting(b, "Its private key.", "key", c.TLS.Key)
		writeSetting(b, "Authorities of clients' certificates. Empty: clients need none.", "client_ca",
			c.TLS.ClientCA)
	}
}

// URL is where the node's HTTP API answers on its own machine.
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
