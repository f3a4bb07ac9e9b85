package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/authn"
	"weir/node/config"
)

func tokenCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "token",
		Short: "Create, list and revoke tokens for the HTTP API of a node",
		Long: "A token authenticates a client as a role to the HTTP API of this home's node. The home\n" +
			"stores only its SHA-256.",
		Example: "  weir token create --role alice\n  weir token list",
	}, tokenCreateCommand(sh), tokenListCommand(sh), tokenRevokeCommand(sh))
}

func tokenCreateCommand(sh *shell) *cobra.Command {
	var t authn.Token
	var valid time.Duration
	var subject string
	cmd := &cobra.Command{
		Use:   "create --role ROLE",
		Short: "Create a token and print it once",
		Long: "Prints a new token, which cannot be displayed again. With --relation it is valid only\n" +
			"for queries, changefeeds and proofs over those relations, subject to the role's\n" +
			"privileges, and only in one database.\n" +
			"\n" +
			"With --subject it identifies one of the customers who share the role, for\n" +
			"current_subject(). The home stores only one key for all of them. The token is also the\n" +
			"password of the PostgreSQL user token:ROLE.",
		Example: "  weir token create --role alice\n" +
			"  weir token create --role alice --relation prices --valid 720h > token\n" +
			"  weir token create --role customers --subject acme/ann > ann.token\n" +
			"  weir token create --role customers --subject - < subjects.txt > tokens.tsv",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if t.Role == "" {
				return cli.Usagef("--role is missing")
			}
			if cmd.Flags().Changed("relation") && (len(t.Relations) == 0 ||
				slices.Contains(t.Relations, "")) {
				return cli.Usagef("--relation is empty") // must not be taken to mean all relations
			}
			if cmd.Flags().Changed("database") {
				name, err := client.PrivateName(t.Database)
				if err != nil {
					return cli.Usage(err)
				}
				t.Database = cmp.Or(name, client.SharedDatabase)
			}
			if valid < 0 {
				return cli.Usagef("--valid must not be negative")
			}
			if cmd.Flags().Changed("subject") { // an empty one must not give a token of the role itself
				return sh.issueCustomerTokens(cmd.InOrStdin(), t, subject, valid)
			}
			if valid > 0 {
				t.Expires = time.Now().Add(valid).UTC().Truncate(time.Second)
			}
			home, err := sh.accessHome()
			if err != nil {
				return err
			}
			secret, made, err := authn.CreateToken(home, t)
			if err != nil {
				return err
			}
			out := struct {
				Token string `json:"token"`
				tokenInfo
			}{secret, describeToken(made)}
			return sh.print(out, func() { fmt.Fprintln(sh.out, secret) })
		},
	}
	cmd.Flags().StringVar(&t.Role, "role", "", "role as which the token authenticates")
	cmd.Flags().StringSliceVar(&t.Relations, "relation", nil,
		"relation that the token may read; can be repeated (default: all that the role may read)")
	cmd.Flags().StringVarP(&t.Database, "database", "d", "",
		"only database in which it is valid (default: all, or with --relation the shared one)")
	cmd.Flags().DurationVar(&valid, "valid", 0,
		"how long it is valid, such as 720h (default: until revoked, or 24h with --subject)")
	cmd.Flags().StringVar(&subject, "subject", "",
		"customer whom it identifies, as ORGANISATION/NAME; - reads one per line from standard input")
	return cmd
}

// tokenInfo is the description of a token that commands print.
type tokenInfo struct {
	ID        string   `json:"id"`
	Role      string   `json:"role"`
	Relations []string `json:"relations,omitempty"`
	Database  string   `json:"database,omitempty"`
	Expires   string   `json:"expires,omitempty"`
}

func describeToken(t authn.Token) tokenInfo {
	s := tokenInfo{ID: t.ID(), Role: t.Role, Relations: t.Relations, Database: t.OnlyIn()}
	if !t.Expires.IsZero() {
		s.Expires = t.Expires.UTC().Format(time.RFC3339)
	}
	return s
}

func tokenListCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the tokens of a node",
		Long:    "Lists the tokens in the home with their IDs, roles, limits and expiry times.",
		Example: "  weir token list\n  weir token list --output json",
		Args:    cobra.NoArgs,
		RunE: inHome(sh.accessHome, func(home string, _ []string) error {
			all, err := authn.Tokens(home)
			if err != nil {
				return err
			}
			list, cells := []tokenInfo{}, [][]string{}
			for _, t := range all {
				s := describeToken(t)
				list = append(list, s)
				cells = append(cells, []string{
					s.ID, term.Printable(s.Role), term.Printable(strings.Join(s.Relations, ", ")), s.Expires,
					term.Printable(s.Database),
				})
			}
			return sh.print(list, func() {
				term.Table(sh.out, []string{"id", "role", "relations", "expires", "database"}, cells, nil)
			})
		}),
	}
}

func tokenRevokeCommand(sh *shell) *cobra.Command {
	var subject, role string
	cmd := &cobra.Command{
		Use:   "revoke ID",
		Short: "Revoke a token",
		Long: "Revokes a token by its ID, as shown by weir token list, or those of customers. It\n" +
			"takes effect immediately, and ends the token's open sessions and changefeeds.",
		Example: "  weir token revoke 5f0c1a2b\n  weir token revoke --subject acme/ann",
		Args: func(cmd *cobra.Command, args []string) error {
			if subject == "" && role == "" {
				return cobra.ExactArgs(1)(cmd, args)
			}
			if len(args) > 0 || subject != "" && role != "" {
				return cli.Usagef("give only one of an ID, --subject and --customers-of")
			}
			return nil
		},
		RunE: inHome(sh.accessHome, func(home string, args []string) error {
			if len(args) == 0 {
				return sh.revokeCustomerTokens(home, subject, role)
			}
			if err := authn.RevokeToken(home, args[0]); err != nil {
				return err
			}
			return sh.print(map[string]string{"revoked": args[0]}, func() {
				fmt.Fprintf(sh.out, "token %s revoked\n", args[0])
			})
		}),
	}
	cmd.Flags().StringVar(&subject, "subject", "", "customer whose tokens so far are revoked")
	cmd.Flags().StringVar(&role, "customers-of", "",
		"`role` whose key is removed, which revokes the tokens of all its customers")
	return cmd
}

// accessHome returns the home whose credentials a command manages.
func (sh *shell) accessHome() (string, error) {
	home, err := sh.homeDir()
	if err != nil {
		return "", err
	}
	_, err = config.Load(home)
	return home, err
}
