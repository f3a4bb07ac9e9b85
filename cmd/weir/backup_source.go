package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/internal/objstore"
	"weir/node/backup"
	"weir/node/config"
)

// s3Help ends the description of a command that takes the location of backups.
const s3Help = "For s3://BUCKET/PREFIX, set AWS_ENDPOINT_URL, and credentials such as\n" +
	"AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY."

func backupIdentityFlag(cmd *cobra.Command, file *string) {
	cmd.Flags().StringVar(file, "identity", "",
		"file with the key of encrypted backups, from weir keys identity")
}

// backupSourceFlags adds the flags that select a backup for withBackup.
func backupSourceFlags(cmd *cobra.Command, s *backup.Source) {
	backupIdentityFlag(cmd, &s.Identity)
	cmd.Flags().Uint64Var(&s.Height, "height", 0,
		"checkpoint or last block of the backup (default: the newest)")
	cmd.Flags().BoolVar(&s.AllowErased, "allow-erased", false,
		"accept a backup that is older than an ERASE")
}

// configuredBackups returns [backup] of the home's weir.toml, with its paths resolved. A damaged
// file is an error only if the user has named no location.
func configuredBackups(sh *shell, location string) (config.Backup, error) {
	home, err := sh.homeDir()
	if err != nil {
		return config.Backup{}, err
	}
	c, err := config.Load(home)
	if err != nil && location == "" && !errors.Is(err, config.ErrNoHome) {
		return config.Backup{}, err
	}
	b := c.Backup
	b.To, b.Identity = config.Resolve(home, b.To), config.Resolve(home, b.Identity)
	return b, nil
}

// backupDefaults fills in the location of existing backups and their identity. The configured one
// applies unless they are plain backups at another location.
func backupDefaults(sh *shell, location, identity *string) error {
	configured, err := configuredBackups(sh, *location)
	*location = cmp.Or(*location, configured.To)
	plain, _ := backup.Heights(*location) // it need not be a directory
	if *identity == "" && (len(plain) == 0 || sameLocation(*location, configured.To)) {
		*identity = configured.Identity
	}
	return err
}

// sameLocation reports whether two locations name one store. Another spelling must not lose the
// identity, without which a plain backup there would be restored unauthenticated.
func sameLocation(a, b string) bool {
	canonical := func(location string) string {
		if store, err := objstore.Open(location); err == nil {
			return store.URL()
		}
		return location
	}
	return canonical(a) == canonical(b)
}

// locateBackups sets the location from a command's optional argument, or else from weir.toml.
func locateBackups(sh *shell, s *backup.Source, args []string) error {
	if len(args) > 0 {
		s.Location = args[0]
	}
	if err := backupDefaults(sh, &s.Location, &s.Identity); err != nil || s.Location != "" {
		return err
	}
	return usagef("name the location of the backups, or set to under [backup] in weir.toml")
}

// withBackup calls use with a backup as a plain directory. An encrypted one is downloaded into
// parent/backup.fetching, and removed afterwards. The name is fixed so that the next run removes
// the plain text that a killed one has left.
func withBackup(
	ctx context.Context, sh *shell, s backup.Source, parent string, use func(*backup.Fetched) error,
) (err error) {
	scratch := filepath.Join(parent, "backup.fetching")
	if err := os.RemoveAll(scratch); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	bar := &bar{out: sh.err, unit: "bytes"}
	s.Progress = bar.setOf
	f, err := backup.Fetch(ctx, s, scratch)
	if bar.finish(); err != nil {
		return err
	}
	if f.Warning != "" {
		fmt.Fprintln(sh.err, "warning:", f.Warning)
	}
	return use(f)
}
