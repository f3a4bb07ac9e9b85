package tree

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/api"
	"weir/client/networks"
	"weir/node/setup"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/testnet"
)

// ParentName is the parent's subdirectory, and its name as a server in the parts.
const ParentName = "parent"

// MaxProcesses bounds the validators of all networks together.
const MaxProcesses = 128

// Options describe a new tree.
type Options struct {
	Dir   string
	Parts []string
	// PartNodes and ParentNodes are the validators of each network.
	PartNodes, ParentNodes int
	BasePort               int               // 0 for any free ports
	Executable             string            // "" for this program
	ParentHomes            testnet.HomesFunc // nil for one organisation
}

// Tree is a parent with its parts. The name of a part is its chain id.
type Tree struct {
	Dir    string             `json:"dir"`
	Parent *testnet.Network   `json:"parent"`
	Parts  []*testnet.Network `json:"parts"`
}

// Names returns the names part1 to partN.
func Names(n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint("part", i+1))
	}
	return names
}

// Create lays out the networks of a tree, without starting them.
func Create(o Options) (*Tree, error) {
	total := o.ParentNodes + len(o.Parts)*o.PartNodes
	if len(o.Parts) == 0 || total > MaxProcesses {
		return nil, fmt.Errorf("a tree needs a part, and has at most %d validators in all", MaxProcesses)
	}
	if files, _ := os.ReadDir(o.Dir); len(files) > 0 {
		return nil, fmt.Errorf("%s is not empty: choose another directory with --dir", o.Dir)
	}
	ports, err := testnet.ChoosePorts(o.BasePort, total)
	if err != nil {
		return nil, err
	}
	t := &Tree{Dir: o.Dir}
	create := func(name string, nodes int, homes testnet.HomesFunc) (n *testnet.Network) {
		if err == nil && !catalog.ValidServerName(name) {
			err = fmt.Errorf("the name %q must consist of lower-case letters, digits, _ and -", name)
		} else if err == nil {
			n, err = testnet.Create(testnet.Options{
				Dir: filepath.Join(o.Dir, name), ChainID: name, Nodes: nodes, Ports: ports, Homes: homes,
				Protocol: protocol.Newest, Executable: o.Executable,
			})
		}
		ports = ports.Node(nodes)
		return n
	}
	t.Parent = create(ParentName, o.ParentNodes, o.ParentHomes)
	for _, name := range o.Parts {
		t.Parts = append(t.Parts, create(name, o.PartNodes, nil))
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(o.Dir)) // it was empty
	}
	return t, nil
}

// Open returns the tree in a directory, or nil if there is none.
func Open(dir string) *Tree {
	parent, err := testnet.Open(filepath.Join(dir, ParentName))
	if err != nil || parent.ChainID != ParentName {
		return nil
	}
	t := &Tree{Dir: dir, Parent: parent}
	files, _ := os.ReadDir(dir)
	for _, f := range files {
		n, err := testnet.Open(filepath.Join(dir, f.Name()))
		if err == nil && n.ChainID == f.Name() && f.Name() != ParentName {
			t.Parts = append(t.Parts, n)
		}
	}
	return t
}

// Networks returns the parent, followed by the parts.
func (t *Tree) Networks() []*testnet.Network {
	return append([]*testnet.Network{t.Parent}, t.Parts...)
}

// Start starts the nodes that are not running, and waits until all answer. Attached nodes end with
// this process.
func (t *Tree) Start(ctx context.Context, attached bool) error {
	for _, n := range t.Networks() {
		for i := range n.Nodes {
			if n.Running(i) {
				continue
			}
			if err := n.Start(i, attached); err != nil {
				return err
			}
		}
	}
	for _, n := range t.Networks() {
		for i := range n.Nodes {
			_, err := n.WaitFor(ctx, i, func(s *api.Status) bool { return !s.CatchingUp && s.Height > 0 })
			if err != nil {
				return fmt.Errorf("%s: %w", n.ChainID, err)
			}
		}
	}
	return nil
}

// Down stops all networks.
func (t *Tree) Down() (err error) {
	for _, n := range t.Networks() {
		err = errors.Join(err, n.Down())
	}
	return err
}

// Remove deletes the stopped networks.
func (t *Tree) Remove() (err error) {
	for _, n := range t.Networks() {
		err = errors.Join(err, n.Remove())
	}
	_ = os.Remove(t.Dir) // it stays if the user has put files there
	return err
}

// Link makes the parts servers of the parent, and the parent a server of each part. It then runs
// partSQL in each part, and parentSQL in the parent.
func (t *Tree) Link(ctx context.Context, partSQL, parentSQL string) error {
	for _, part := range t.Parts {
		if err := link(ctx, part, partSQL, t.Parent); err != nil {
			return err
		}
	}
	return link(ctx, t.Parent, parentSQL, t.Parts...)
}

func link(ctx context.Context, n *testnet.Network, sql string, sources ...*testnet.Network) error {
	file := networks.File{}
	for _, source := range sources {
		statement, err := CreateServer(ctx, source)
		if err != nil {
			return err
		}
		file[source.ChainID], sql = networks.Network{Nodes: source.URLs()}, statement+";\n"+sql
	}
	err := file.Write(networks.Path(n.Dir)) // for commands that have the network as their home
	for _, node := range n.Nodes {
		err = errors.Join(err, file.Write(networks.Path(node.Home)))
	}
	if err == nil {
		err = run(ctx, n.Nodes[0], setup.OwnerRole, sql, func(text string) error {
			return execAsAdmin(ctx, n, text)
		})
	}
	if err != nil {
		return fmt.Errorf("%s: %w", n.ChainID, err)
	}
	return nil
}

// CreateServer returns the statement that makes a running network a server of another.
func CreateServer(ctx context.Context, source *testnet.Network) (string, error) {
	c, err := client.New(source.URLs()...)
	if err != nil {
		return "", err
	}
	defer c.Close()
	root, err := networks.NewestHeader(ctx, c)
	return fmt.Sprintf("CREATE SERVER %s FOREIGN DATA WRAPPER weir OPTIONS (trust '%d:%s')",
		parse.QuoteIdent(source.ChainID), root.Height, root.Hash), err
}

// Exec runs statements in a session of a node, each in its own transaction.
func Exec(ctx context.Context, node *testnet.Node, role, sql string) error {
	return run(ctx, node, role, sql, nil)
}

// execAsAdmin signs a statement with the admin key of a network's only organisation.
func execAsAdmin(ctx context.Context, n *testnet.Network, text string) error {
	key, err := client.HomeKeys(n.Dir).Load(setup.OwnerKey)
	if err != nil {
		return err
	}
	c, err := client.New(n.URLs()...)
	if err != nil {
		return err
	}
	defer c.Close()
	admin, err := c.NewSigner(ctx, key, setup.OwnerRole)
	if err == nil {
		_, err = admin.Exec(ctx, text)
	}
	return err
}

// run implements Exec. denied, if set, runs the statements that a session may not, like CREATE
// ROLE.
func run(
	ctx context.Context, node *testnet.Node, role, sql string, denied func(string) error,
) error {
	statements, err := parse.Parse(sql)
	if err != nil {
		return err
	}
	conn, err := pgconn.Connect(ctx,
		fmt.Sprintf("host=127.0.0.1 port=%d user=%s dbname=weir sslmode=disable", node.Ports.PG, role))
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	for _, st := range statements {
		err := conn.Exec(ctx, st.Text).Close()
		if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == "42501" && denied != nil {
			err = denied(st.Text)
		}
		if err != nil {
			return fmt.Errorf("%.60q: %w", st.Text, err)
		}
	}
	return nil
}

// Await polls a network until a query returns a row.
func Await(ctx context.Context, n *testnet.Network, query string) (*api.Result, error) {
	c, err := client.New(n.URLs()...)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		if res, err := c.Query(ctx, query); err != nil || len(res.Rows) > 0 {
			return res, err
		}
	}
	return nil, fmt.Errorf("%s has no row for %s: %w", n.ChainID, query, ctx.Err())
}

// AllActive returns a row once all links of a network have caught up.
const AllActive = "SELECT 1 WHERE NOT EXISTS (SELECT FROM weir_links WHERE state <> 'active')"
