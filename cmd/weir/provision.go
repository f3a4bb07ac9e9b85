package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"weir/consensus"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/provision"
	"weir/node/setup"
)

// provisionFlags holds the flags of weir provision.
type provisionFlags struct {
	from, files, settings, consensus string
	hosts                            []string
	wait                             bool
}

func provisionCommand(sh *shell) *cobra.Command {
	var f provisionFlags
	cmd := &cobra.Command{
		Use:   "provision",
		Short: "Prepare a home from an archive, secret files and settings, as an init container",
		Long: "Unpacks --from unless the home exists, copies --files into it, makes its keys private\n" +
			"and merges the settings into its own, whose comments are lost. A setting that a later\n" +
			"run omits returns to its former value. Run it before each start of the node.",
		Example: "  weir provision --from home.tar --settings overrides.toml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			if f.wait {
				if err := provision.Protect(home); err != nil {
					fmt.Fprintln(sh.err, "warning:", err)
				}
				fmt.Fprintf(sh.err, "waiting; other commands can now maintain %s\n", home)
				<-cmd.Context().Done()
				return nil
			}
			unpack := f.from != "" && !provision.Founded(home)
			if unpack {
				if err := unpackHome(sh, home, f.from); err != nil {
					return err
				}
			}
			if err := f.apply(home); err != nil {
				return err
			}
			warnOfMissingNames(sh.err, home, f.hosts)
			return sh.print(map[string]any{"home": home, "unpacked": unpack}, func() {
				if f.from != "" && !unpack {
					fmt.Fprintln(sh.out, "the home exists, so the archive was not read")
				}
				fmt.Fprintf(sh.out, "provisioned %s\n", home)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.from, "from", "", "tar or tar.gz archive of a home; - for standard input")
	flags.StringVar(&f.files, "files", "", "directory whose files replace those of the home")
	flags.StringVar(&f.settings, "settings", "", "TOML file to merge into weir.toml")
	flags.StringVar(&f.consensus, "consensus-settings", "", "TOML file to merge into config.toml")
	flags.StringSliceVar(&f.hosts, "tls", nil,
		"generate a certificate for these host names, if there is none")
	flags.BoolVar(&f.wait, "idle", false, "only make keys private, and idle until stopped")
	return cmd
}

func unpackHome(sh *shell, home, from string) error {
	archive := sh.in
	if from != "-" {
		file, err := os.Open(from)
		if err != nil {
			return fmt.Errorf("%s is not a home yet, and its archive is missing: %w", home, err)
		}
		defer file.Close()
		archive = file
	}
	total, shown := int64(0), time.Now()
	err := provision.Unpack(home, archive, func(bytes int64) {
		if total += bytes; time.Since(shown) > 2*time.Second {
			fmt.Fprintf(sh.err, "unpacked %d MiB\n", total>>20)
			shown = time.Now()
		}
	})
	if _, absent := os.Stat(filepath.Join(home, "keys", setup.AdminKey+".json")); absent == nil {
		fmt.Fprintln(sh.err, "warning: the home contains keys/admin.json, which belongs offline")
	}
	return err
}

func (f *provisionFlags) apply(home string) error {
	if f.files != "" {
		if err := provision.CopyFiles(home, f.files); err != nil {
			return err
		}
	}
	if len(f.hosts) > 0 {
		if err := certifyJoined(home, f.hosts); err != nil {
			return err
		}
	}
	err := overlaySettings(config.Path(home), f.settings, func() error {
		c, err := config.Load(home)
		if err == nil {
			_, err = c.CheckListeners()
		}
		return err
	})
	if err != nil {
		return err
	}
	err = overlaySettings(filepath.Join(home, "config", "config.toml"), f.consensus,
		func() error { return consensus.CheckConfig(home) })
	if err != nil {
		return err
	}
	return provision.Protect(home)
}

// certifyJoined gives a home a certificate if it has none. The commands of a joined home trust only
// members.pem, so the certificate is added there.
func certifyJoined(home string, hosts []string) error {
	if c, err := config.Load(home); err != nil || c.Encrypted() {
		return err
	}
	if err := certify(home, hosts[0], hosts[1:]...); err != nil {
		return err
	}
	trusted, _ := os.ReadFile(filepath.Join(home, authn.MembersFile)) // nil without the file
	return (&setup.Members{Certificates: trusted}).Write(home)
}

// warnOfMissingNames reports the hosts that the served certificate is not valid for. It cannot be
// replaced here, because the other members pin it.
func warnOfMissingNames(errOut io.Writer, home string, hosts []string) {
	c, err := config.Load(home)
	if err != nil || !c.Encrypted() {
		return
	}
	certs, err := authn.ReadCertificates(config.Resolve(home, c.TLS.Cert))
	if err != nil {
		return // the node reports it
	}
	if missing := strings.Join(authn.MissingNames(certs[0], hosts), ","); missing != "" {
		fmt.Fprintf(errOut, "warning: clients that verify host names cannot connect to %s; to add "+
			"those to a self-signed certificate, run weir tls renew --tls-name %[1]s\n", missing)
	}
}

func overlaySettings(file, from string, validate func() error) error {
	if from == "" {
		return nil
	}
	settings, err := os.ReadFile(from)
	if err == nil {
		err = provision.Overlay(file, settings, validate)
	}
	if err != nil {
		return fmt.Errorf("apply %s: %w", from, err)
	}
	return nil
}
