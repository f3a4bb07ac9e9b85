package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/node/authn"
)

// tokens holds the user's API tokens. Each is sent to one node only, because another organisation's
// node must not see it. Tokens are read from files, since a command line is visible to every user
// of the machine.
type tokens struct {
	flags   []string // FILE, or URL=FILE
	used    bool     // a token has been read
	subject string   // of the first customer's token that has been read
	first   string   // the first --node, to which a plain FILE applies
}

func (t *tokens) add(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&t.flags, "token", nil, "file with the API token for the first node "+
		"(default: the file token in the home, if it exists); URL=FILE for another node")
}

// cut splits URL=FILE. A value without a URL applies to the first node.
func (t *tokens) cut(flag string) (node, file string) {
	if strings.HasPrefix(flag, "http://") || strings.HasPrefix(flag, "https://") {
		node, file, _ = strings.Cut(flag, "=")
		return nodeItself(node), file
	}
	return t.first, flag
}

// nodeItself returns a URL without the path of a database, since a token holds in all of them.
func nodeItself(text string) string {
	if node, _, err := client.SplitURL(text); err == nil {
		return node
	}
	return strings.TrimRight(text, "/")
}

// check validates a command's --token flags against its --node flags.
func (t *tokens) check(cmd *cobra.Command) error {
	if cmd.Flags().Lookup("node") == nil || cmd.Flags().Lookup("token") == nil {
		return nil
	}
	nodes, err := cmd.Flags().GetStringSlice("node")
	if err != nil || len(nodes) == 0 {
		return err
	}
	for i := range nodes {
		nodes[i] = nodeItself(nodes[i])
	}
	t.first = nodes[0]
	seen := map[string]bool{}
	for _, flag := range t.flags {
		node, file := t.cut(flag)
		switch {
		case strings.HasPrefix(file, "weir_"):
			return usagef("--token takes the name of a file, not the token itself")
		case file == "":
			return usagef("--token %s has no file: write URL=FILE", flag)
		case !slices.Contains(nodes, node):
			return usagef("--token is for %s, which is not given as --node", node)
		case seen[node]:
			return usagef("--token names two files for %s: write URL=FILE for another node", node)
		}
		seen[node] = true
	}
	return nil
}

// authorize configures a client with the tokens for its nodes.
func (t *tokens) authorize(c *client.Client, home string) error {
	plain := false
	for _, flag := range t.flags {
		node, file := t.cut(flag)
		plain = plain || node == t.first
		if err := t.read(c, node, file); err != nil {
			return err
		}
	}
	if plain {
		return nil
	}
	err := t.read(c, t.first, filepath.Join(home, "token"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (t *tokens) read(c *client.Client, node, file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("read the token: %w", err)
	}
	// For a command without --node, node is "", which means all nodes.
	if err := c.Authorize(string(text), node); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	t.used = true
	t.subject = cmp.Or(t.subject, authn.SubjectOf(strings.Trim(string(text), "\ufeff \t\r\n")))
	return nil
}
