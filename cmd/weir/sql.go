package main

import (
	"github.com/spf13/cobra"

	"weir/cmd/internal/sqlshell"
)

func sqlCommand(sh *shell) *cobra.Command {
	var f sqlshell.Options
	var commands []string
	cmd := &cobra.Command{
		Use:   "sql",
		Short: "Run SQL, from a prompt or a script",
		Long: "Runs the statements given by -c, typed at a prompt, or read from standard input. As\n" +
			"with psql, they run in a session on the node, which signs their changes. With --key you\n" +
			"sign them yourself, and each statement is a separate transaction. --node\n" +
			"postgres://host:port uses only the node's PostgreSQL port.\n" +
			"\n" +
			"--open bills.price decrypts that column, if its values are sealed for the identity in\n" +
			"--identity. --open bills.price=text also specifies the type.",
		Example: "  weir sql\n" +
			"  weir sql -c \"SELECT * FROM routes ORDER BY flights DESC LIMIT 5\"\n" +
			"  weir sql --key alice --role ops < schema.sql\n" +
			"  weir sql --open bills.price --identity alice.txt -c \"SELECT * FROM bills\"",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.RoleChosen = cmd.Flags().Changed("role")
			r := sh.sqlRunner(f)
			defer r.Close()
			if len(commands) == 0 {
				return r.RunInput(cmd.Context())
			}
			for _, command := range commands {
				if err := r.RunScript(cmd.Context(), command); err != nil {
					return err
				}
			}
			return nil
		},
	}
	sh.sessionFlags(cmd, &f)
	cmd.Flags().StringArrayVarP(&commands, "command", "c", nil,
		"the `statements` to run; can be repeated")
	unsealFlags(cmd, &f.Unseal)
	sh.staleFlag(cmd)
	return cmd
}

// sessionFlags adds the flags that choose the node and the signer of statements.
func (sh *shell) sessionFlags(cmd *cobra.Command, f *sqlshell.Options) {
	sh.nodeFlag(cmd, &f.Nodes)
	keyFlags(cmd, &f.Key, &f.Role)
	key := cmd.Flags().Lookup("key")
	key.DefValue, f.Key = "", ""
	key.Usage = "sign with this key of the home, or key file, instead of letting the node sign"
	cmd.Flags().Lookup("role").Usage = "role to run the statements as"
}

// sqlRunner returns a runner that uses the keys and credentials of the home.
func (sh *shell) sqlRunner(o sqlshell.Options) *sqlshell.Runner {
	return &sqlshell.Runner{
		Options: o, Shell: sh.Shell, In: sh.in,
		HomeDir: sh.homeDir, Connect: sh.connect, HasKey: sh.hasKey, LoadKey: sh.loadKey,
		HasToken: func() bool { return sh.tokens.used },
		Subject:  func() string { return sh.tokens.subject },
	}
}

// unsealFlags adds --open and --identity.
func unsealFlags(cmd *cobra.Command, f *sqlshell.Unseal) {
	cmd.Flags().StringArrayVar(&f.Columns, "open", nil,
		"show a sealed column in clear text, such as bills.price")
	cmd.Flags().StringVar(&f.Identity, "identity", "",
		"file with the identity that opens sealed values")
}
