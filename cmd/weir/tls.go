package main

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"weir/node/authn"
	"weir/node/config"
)

const tlsNameUsage = "further host names or IP addresses for the certificate"

func tlsCommand(sh *shell) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "tls",
		Short: "List, renew and trust TLS certificates",
		Long: "Members and clients pin a node's self-signed certificate. To replace it without an\n" +
			"interruption, prepare the next one, let the others trust it, and then activate it. No\n" +
			"node needs a restart. To renew a certificate from a CA, just replace its files.",
		Example: "  weir tls renew --home /srv/alpha\n  weir tls trust tls.next.pem --home /srv/beta\n" +
			"  weir tls activate --home /srv/alpha",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	var valid time.Duration
	var names []string
	renew := &cobra.Command{
		Use: "renew", Short: "Prepare the node's next key and certificate",
		Example: "  weir tls renew --valid 8760h", Args: cobra.NoArgs,
		RunE: inHome(sh.homeDir, func(home string, _ []string) error {
			return renewCertificate(sh, home, valid, names)
		}),
	}
	renew.Flags().DurationVar(&valid, "valid", 0, "how long it is valid (default: 20 years)")
	renew.Flags().StringSliceVar(&names, "tls-name", nil, tlsNameUsage)
	cmd.AddCommand(renew, &cobra.Command{
		Use: "list", Short: "List the certificates that the home serves and trusts",
		Example: "  weir tls list", Args: cobra.NoArgs, RunE: inHome(sh.homeDir, sh.listCertificates),
	}, &cobra.Command{
		Use: "activate", Short: "Serve the certificate that weir tls renew has prepared",
		Example: "  weir tls activate", Args: cobra.NoArgs,
		RunE: inHome(sh.homeDir, func(home string, _ []string) error {
			c, err := authn.ActivateCertificate(home)
			return printCertificates(sh, err, "server", "New connections get this certificate.", c)
		}),
	}, &cobra.Command{
		Use: "trust FILE", Short: "Trust a member's next certificate",
		Example: "  weir tls trust tls.next.pem", Args: cobra.ExactArgs(1),
		RunE: inHome(sh.homeDir, func(home string, args []string) error {
			certs, err := authn.ReadCertificates(args[0])
			if err == nil {
				err = authn.TrustCertificates(home, certs)
			}
			return printCertificates(sh, err, "member", "Trusted. Compare the fingerprint with its owner.",
				certs...)
		}),
	}, &cobra.Command{
		Use: "distrust FINGERPRINT", Short: "Stop trusting a certificate that was replaced",
		Example: "  weir tls distrust 3F:A2:09:C4", Args: cobra.ExactArgs(1),
		RunE: inHome(sh.homeDir, func(home string, args []string) error {
			c, err := authn.DistrustCertificate(home, args[0])
			return printCertificates(sh, err, "member", "It is no longer trusted.", c)
		}),
	})
	return cmd
}

type runFunc = func(*cobra.Command, []string) error

func inHome(find func() (string, error), run func(home string, args []string) error) runFunc {
	return func(_ *cobra.Command, args []string) error {
		home, err := find()
		if err != nil {
			return err
		}
		return run(home, args)
	}
}

func renewCertificate(sh *shell, home string, valid time.Duration, names []string) error {
	if valid < 0 {
		return usagef("--valid must be positive")
	}
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	if !c.Encrypted() || config.Resolve(home, c.TLS.Cert) != filepath.Join(home, authn.CertFile) ||
		config.Resolve(home, c.TLS.Key) != filepath.Join(home, authn.KeyFile) {
		return fmt.Errorf("the node does not serve %s: replace the files under [tls] in weir.toml "+
			"instead, which it reloads", authn.CertFile)
	}
	next, err := authn.PrepareCertificate(home, valid, names...)
	return printCertificates(sh, err, "next", "Send "+filepath.Join(home, authn.NextCertFile)+
		" to the other members and to clients.\nnext: weir tls activate, once they trust it", next)
}

func (sh *shell) listCertificates(home string, _ []string) error {
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	all, err := authn.Certificates(home, *cmp.Or(c.TLS, &config.TLS{}))
	if err != nil {
		return err
	}
	return sh.print(append([]authn.CertificateInfo{}, all...),
		func() { writeCertificates(sh.out, all) })
}

// printCertificates prints the outcome of a change, or returns its error.
func printCertificates(sh *shell, err error, use, note string, certs ...*x509.Certificate) error {
	if err != nil {
		return err
	}
	var all []authn.CertificateInfo
	for _, c := range certs {
		all = append(all, authn.Describe(use, c))
	}
	return sh.print(all, func() {
		writeCertificates(sh.out, all)
		fmt.Fprintln(sh.out, note)
	})
}

func writeCertificates(out io.Writer, all []authn.CertificateInfo) {
	if len(all) == 0 {
		fmt.Fprintln(out, "the home has no certificates")
	}
	for _, c := range all {
		state := "valid until"
		if time.Now().After(c.Expires) {
			state = "EXPIRED on"
		} else if c.Expiring {
			state = "EXPIRES SOON, on"
		}
		fmt.Fprintf(out, "%s %q, %s %s\n  %s\n", c.Use, c.Name, state, c.Expires.Format(time.DateOnly),
			c.Fingerprint)
	}
}
