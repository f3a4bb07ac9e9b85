package cli

import (
	"fmt"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"weir/client"
)

// DatabaseVariable is the environment variable that supplies the default for --database.
const DatabaseVariable = "WEIR_DATABASE"

// GenesisVariable is the environment variable that names the genesis file with which the nodes of
// a private database are verified.
const GenesisVariable = "WEIR_GENESIS"

// RequireMembers gives the client of a private database a genesis file, unless file is "".
func RequireMembers(c *client.Client, file string) error {
	if file == "" || c.Database() == "" {
		return nil
	}
	members, err := client.ReadMembers(file)
	c.RequireMembers(members)
	return err
}

// DatabaseFlag adds --database to a command.
func DatabaseFlag(cmd *cobra.Command, usage string) {
	cmd.Flags().StringP("database", "d", "",
		usage+" (default: $"+DatabaseVariable+", else the shared one)")
}

// ChosenDatabase returns the database that the user has named for a command, or "" for none.
func ChosenDatabase(cmd *cobra.Command) (string, error) {
	flag := cmd.Flags().Lookup("database")
	if flag == nil {
		return "", nil
	}
	name := flag.Value.String()
	if !flag.Changed { // an empty flag, as from an unset variable, must not mean the shared database
		if name = os.Getenv(DatabaseVariable); name == "" {
			return "", nil
		}
	}
	_, err := client.PrivateName(name)
	return name, Usage(err)
}

// AddressDatabase makes the URLs of a command's --node address the database that the user has
// named. It returns the private database that they all address, or "".
func AddressDatabase(cmd *cobra.Command) (string, error) {
	chosen, err := ChosenDatabase(cmd)
	flag := cmd.Flags().Lookup("node")
	if err != nil || flag == nil || cmd.Flags().Lookup("database") == nil {
		return "", err
	}
	list := flag.Value.(pflag.SliceValue)
	nodes, first := list.GetSlice(), ""
	for i := range nodes {
		if chosen != "" {
			if nodes[i], err = databaseURL(nodes[i], chosen); err != nil {
				return "", Usage(err)
			}
		}
		database, err := DatabaseAt(nodes[i])
		if err != nil {
			return "", Usage(err)
		}
		if database != "" && len(nodes) > 1 && strings.HasPrefix(nodes[i], "postgres") {
			return "", Usagef("a postgres:// node cannot prove that it is a member's: name only your " +
				"organisation's, or use the URLs of HTTP APIs")
		}
		if i == 0 {
			first = database
		} else if database != first && !cmd.Flags().Changed("network") {
			return "", Usagef("--node addresses both %s and %s", client.DescribeDatabase(first),
				client.DescribeDatabase(database))
		}
	}
	return first, list.Replace(nodes)
}

// DatabaseAt returns the private database that a value of --node addresses, or "". That is the URL
// of an HTTP API, or postgres://host:port/NAME.
func DatabaseAt(node string) (string, error) {
	if !strings.HasPrefix(node, "postgres") {
		_, database, err := client.SplitURL(node)
		return database, err
	}
	u, err := url.Parse(node)
	if err != nil {
		return "", fmt.Errorf("invalid node address: %w", err)
	}
	if q := u.Query(); q.Has("dbname") || q.Has("database") {
		return "", fmt.Errorf("name the database in the path, as in postgres://%s/NAME", u.Host)
	}
	if name := strings.Trim(u.Path, "/"); name != "" {
		return client.PrivateName(name)
	}
	return "", nil
}

// databaseURL is client.DatabaseURL for any value of --node.
func databaseURL(node, database string) (string, error) {
	if !strings.HasPrefix(node, "postgres") {
		return client.DatabaseURL(node, database)
	}
	u, err := url.Parse(node)
	if err != nil {
		return "", fmt.Errorf("invalid node address: %w", err)
	}
	if named := strings.Trim(u.Path, "/"); named != "" && named != database {
		return "", fmt.Errorf("%s addresses the database %q, not %q", u.Redacted(), named, database)
	}
	u.Path = "/" + database
	return u.String(), nil
}
