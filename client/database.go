package client

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"

	"weir/client/api"
)

// SharedDatabase is the name of the database that all members of a network have.
const SharedDatabase = "weir"

var databaseName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,63}$`)

// PrivateName checks the name of a database. It returns "" for the shared one.
func PrivateName(name string) (string, error) {
	switch {
	case name == SharedDatabase || name == "postgres":
		return "", nil
	case !databaseName.MatchString(name):
		return "", fmt.Errorf("%q is not the name of a database, which has 1 to 63 letters, digits, "+
			"hyphens and underscores", name)
	}
	return name, nil
}

// DescribeDatabase names a database for a message. The empty name is that of the shared one.
func DescribeDatabase(name string) string {
	if name == "" {
		return "the shared database"
	}
	return fmt.Sprintf("the private database %q", name)
}

// SplitURL returns the URL of a node itself, and the private database that a URL addresses by
// ending in /db/NAME, or "".
func SplitURL(text string) (node, database string, err error) {
	node = strings.TrimRight(text, "/")
	u, err := url.Parse(node)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return "", "", fmt.Errorf("%q is not the URL of a node, such as http://127.0.0.1:9348", text)
	}
	parent, name := path.Split(u.Path)
	itself, ends := strings.CutSuffix(node, api.PathDatabases+name)
	switch named := strings.HasSuffix(parent, api.PathDatabases); {
	// A proxy would resolve dots in the path, and so reach another database.
	case named && !ends, strings.Contains(u.Path, api.PathDatabases) && path.Clean(u.Path) != u.Path:
		return "", "", fmt.Errorf("%q is not the URL of a database, such as "+
			"http://127.0.0.1:9348/db/NAME", text)
	case named:
		database, err = PrivateName(name)
		return itself, database, err
	}
	return node, "", nil
}

// DatabaseURL returns the URL of a database at a node. It refuses the URL of another database.
func DatabaseURL(text, database string) (string, error) {
	private, err := PrivateName(database)
	if err != nil {
		return "", err
	}
	node, named, err := SplitURL(text)
	if err != nil {
		return "", err
	}
	if named != private && node != strings.TrimRight(text, "/") {
		return "", fmt.Errorf("%s addresses %s, not %s", text, DescribeDatabase(named),
			DescribeDatabase(private))
	}
	return node + databasePath(private), nil
}

// DatabaseOf returns the private database that all URLs address, or "" for the shared one.
func DatabaseOf(urls []string) (database string, err error) {
	for i, text := range urls {
		_, named, err := SplitURL(text)
		if err != nil {
			return "", err
		}
		if i > 0 && named != database {
			return "", fmt.Errorf("%s addresses %s, but %s addresses %s", urls[0],
				DescribeDatabase(database), text, DescribeDatabase(named))
		}
		database = named
	}
	return database, nil
}

func databasePath(database string) string {
	if database == "" {
		return ""
	}
	return api.PathDatabases + database
}

// Database returns the name of the client's private database, or "" for the shared one.
func (c *Client) Database() string { return c.database }

// Shared returns a client of the same nodes for the shared database, whose headers certify those
// of a private one. Those nodes need not be members', so it sends them no token.
func (c *Client) Shared() *Client {
	if c.database == "" {
		return c
	}
	return c.anonymous(c.nodes...)
}

// anonymous returns a client of some of c's nodes themselves, which tells them nothing of the user.
func (c *Client) anonymous(nodes ...string) *Client {
	out := &Client{http: c.http, public: true}
	for _, node := range nodes {
		out.nodes = append(out.nodes, c.withoutDatabase(node))
	}
	return out
}

func (c *Client) withoutDatabase(node string) string {
	return strings.TrimSuffix(node, databasePath(c.database))
}

// authorize adds the token of a node, which holds in all of its databases.
func (c *Client) authorize(req *http.Request, node string) error {
	return c.tokens.Authorize(req, c.withoutDatabase(node))
}

// checkDatabase refuses the status of a network where that of a database was asked for, as from a
// proxy that drops the path. What is signed for its domain would apply to the shared database.
func (c *Client) checkDatabase(st *api.Status) error {
	hash := st.GenesisHash
	if c.database == "" || st.ChainID == "db-"+hex.EncodeToString(hash[:len(hash)/2]) {
		return nil
	}
	return &api.Error{
		Status: http.StatusMisdirectedRequest, SQLState: "3D000",
		Message: fmt.Sprintf("%s answers for chain %q, which is no private database", c.Node(),
			st.ChainID),
	}
}
