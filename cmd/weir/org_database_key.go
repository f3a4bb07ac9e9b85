package main

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/node/private"
)

func orgDatabaseKeyCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "database-key",
		Short: "Replace the key of an organisation's private databases",
		Long: "Creates a database key in the home, and registers it with the admin key. All private\n" +
			"databases of the organisation then get new keys, and the old one can neither read later\n" +
			"entries nor sign later headers. Keep the old file, which is needed to replay the past.\n" +
			"Other nodes of the organisation pause those databases until they have a copy of the new one.",
		Example: "  weir org database-key --home /srv/weir",
		Args:    cobra.NoArgs,
	}, func(ctx context.Context, v *orgAdmin, _ []string) error {
		home, err := sh.homeDir()
		if err == nil {
			err = v.connect()
		}
		if err != nil {
			return err
		}
		org, err := v.organisation(ctx)
		if err != nil {
			return err
		}
		name, id, err := private.NewKeyFolder(home).Create(org)
		if err == nil {
			_, err = v.run(ctx, id.Registration())
		}
		if err != nil {
			return err
		}
		file := filepath.Join(home, "keys", name+".json")
		return sh.print(map[string]string{"organisation": org, "file": file}, func() {
			fmt.Fprintf(sh.out, "registered %s\nnext: back it up, and copy it to the other nodes of %s\n",
				file, org)
		})
	})
}
