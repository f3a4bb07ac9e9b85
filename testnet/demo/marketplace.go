package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/client/networks"
	"weir/light/deep"
	"weir/node/authn"
	"weir/node/setup"
	"weir/testnet"
	"weir/testnet/tree"
)

// Each seller offers its goods in both shops. The shop collects the money and owes it to the
// seller.
const (
	sellerSQL = `
CREATE TABLE prices (item text PRIMARY KEY, price numeric);
ALTER TABLE prices SET (blinded = true); -- so that no hash in a proof can confirm a guess
CREATE STREAM orders (at timestamptz, shop text, item text, quantity int, price numeric,
  WATERMARK FOR at AS at);
CREATE MATERIALIZED VIEW claims AS
  SELECT window_end, shop, round(sum(quantity * price), 2) AS amount
  FROM TUMBLE(orders, at, INTERVAL '1 day') GROUP BY window_end, shop EMIT ON WINDOW CLOSE`

	ordersSQL = `
INSERT INTO orders SELECT timestamptz '2026-03-02Z' + i * INTERVAL '7 minutes',
  CASE WHEN i % 3 = 0 THEN 'acme' ELSE 'bolt' END, item, 1 + (i + length(item)) % 4, price
FROM generate_series(0, 616) i, prices ORDER BY i;
ALTER STREAM orders ADVANCE WATERMARK TO '2026-03-05Z'`

	commonSQL = `
CREATE STREAM claims (network text, window_end timestamptz, shop text, amount numeric,
  WATERMARK FOR window_end AS window_end) FROM NETWORK acme, bolt VIEW claims;
CREATE MATERIALIZED VIEW settlement AS
  SELECT window_end, sum(CASE network WHEN 'acme' THEN amount ELSE -amount END) AS bolt_owes_acme,
    count(DISTINCT network) AS parts
  FROM claims WHERE shop <> network GROUP BY window_end EMIT ON WINDOW CLOSE;
GRANT SELECT ON claims, settlement TO acme, bolt`

	lastSettlement = "SELECT * FROM market.settlement WHERE window_end = '2026-03-05Z'"
)

// marketMembers run the validators of the common network. All but the first are sellers.
var marketMembers = []string{"market", "acme", "bolt"}

// marketplace is one run of the demo.
type marketplace struct {
	story
	tree   *tree.Tree
	prices [2]string // the rows of each seller's price list

	executable string                  // "" for this program
	via        func(url string) string // returns the URL at which the common network reaches a seller
}

// Marketplace demonstrates two sellers with private networks, and a common network that settles
// between them from their proven totals.
func Marketplace(ctx context.Context, o Options) (err error) {
	dir, err := os.MkdirTemp("", "weir-demo-")
	if err != nil {
		return fmt.Errorf("make a directory: %w", err)
	}
	m := &marketplace{
		story: story{Options: o, dir: filepath.Join(dir, "networks"), began: time.Now()},
		via:   func(url string) string { return url },
		prices: [2]string{
			"('anvil', 79.90), ('rope', 12.45), ('magnet', 23.10)",
			"('drill', 64.00), ('screws', 3.95), ('ladder', 118.50)",
		},
	}
	if err = m.run(ctx); err == nil && o.Keep {
		m.say("\nThe networks are running:\n  psql -h 127.0.0.1 -p %d -U market weir\n",
			m.tree.Parent.Nodes[0].Ports.PG)
		for _, seller := range m.tree.Parts {
			m.say("  psql -h 127.0.0.1 -p %d -U weir weir    # %s\n", seller.Nodes[0].Ports.PG,
				seller.ChainID)
		}
		m.say("  weir testnet down --dir %s --remove\n", m.dir)
		return nil
	}
	if m.tree != nil {
		err = errors.Join(err, m.tree.Down())
	}
	return errors.Join(err, m.cleanUp(dir))
}

func (m *marketplace) run(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*readyWait)
	defer cancel()
	return m.tell(ctx, []step{
		{"Two sellers start a private network each, and a common one with a marketplace", m.start},
		{"Each records three days of orders, at prices that the other must not learn", m.sell},
		{"The common network links one view of each: what each shop owes the seller per day", m.link},
		{
			"Its validators verify these totals, and settle each day that both sellers have closed",
			m.settle,
		},
		{"acme follows a settlement down to its own orders, and verifies that offline", m.proveDeep},
	})
}

func (m *marketplace) start(ctx context.Context) (err error) {
	m.tree, err = tree.Create(tree.Options{
		Dir: m.dir, Parts: marketMembers[1:], PartNodes: 1, ParentNodes: len(marketMembers),
		BasePort: m.BasePort, Executable: m.executable, ParentHomes: m.homes,
	})
	if err != nil {
		return err
	}
	for i, name := range marketMembers {
		m.say("   common network, validator of %s: %s\n", name, m.tree.Parent.Nodes[i].HTTP())
	}
	for _, seller := range m.tree.Parts {
		m.say("   private network of %s: %s\n", seller.ChainID, seller.Nodes[0].HTTP())
	}
	return m.tree.Start(ctx, !m.Keep)
}

// homes gives each validator of the common network its own organisation.
func (m *marketplace) homes(n *testnet.Network, appState []byte) error {
	g, err := auth.Parse(appState)
	if err != nil {
		return err
	}
	g.Roles = nil
	for i, name := range marketMembers {
		key, err := client.HomeKeys(n.Dir).Create(name)
		if err != nil {
			return err
		}
		g.Roles = append(g.Roles, organisation(name, key, g.Gateways[i]))
	}
	return m.makeHomes(n, g)
}

func (m *marketplace) sell(ctx context.Context) error {
	for i, seller := range m.tree.Parts {
		sql := sellerSQL + "; INSERT INTO prices (item, price) VALUES " + m.prices[i] + ";" + ordersSQL
		if err := tree.Exec(ctx, seller.Nodes[0], setup.OwnerRole, sql); err != nil {
			return err
		}
		res, err := tree.Await(ctx, seller, "SELECT count(*) FROM orders")
		if err != nil {
			return err
		}
		m.say("   %s: %s orders\n", seller.ChainID, *res.Rows[0][0])
	}
	return nil
}

// link gives each seller's own validator in the common network a token for its view.
func (m *marketplace) link(ctx context.Context) error {
	common, sql := m.tree.Parent, commonSQL
	for i, seller := range m.tree.Parts {
		token, _, err := authn.CreateToken(seller.Nodes[0].Home,
			authn.Token{Role: setup.OwnerRole, Relations: []string{"claims"}})
		if err != nil {
			return err
		}
		file := networks.File{seller.ChainID: {Nodes: []string{m.via(seller.URLs()[0])}, Token: token}}
		if err := file.Write(networks.Path(common.Nodes[i+1].Home)); err != nil {
			return err
		}
		server, err := tree.CreateServer(ctx, seller)
		if err != nil {
			return err
		}
		sql = server + ";" + sql
		m.say("   %.74s...')\n", server)
	}
	m.say("   CREATE STREAM claims (...) FROM NETWORK acme, bolt VIEW claims\n")
	return tree.Exec(ctx, common.Nodes[0], marketMembers[0], sql)
}

func (m *marketplace) settle(ctx context.Context) error {
	if _, err := tree.Await(ctx, m.tree.Parent, lastSettlement); err != nil {
		return err
	}
	res, err := tree.Await(ctx, m.tree.Parent, "TABLE market.settlement")
	if err == nil {
		m.table(res)
	}
	return err
}

func (m *marketplace) proveDeep(ctx context.Context) (err error) {
	if m.client, err = client.New(m.tree.Parent.URLs()[0]); err != nil {
		return err
	}
	var skipped error
	p := deep.Prover{
		Networks: networks.File{"acme": {Nodes: m.tree.Parts[0].URLs()}},
		Skipped: func(server string, reason error) {
			if server == "acme" {
				skipped = reason
			}
		},
	}
	file, _, err := p.Prove(ctx, m.client, lastSettlement)
	genesis, readErr := os.ReadFile(m.tree.Parent.Genesis())
	if err := errors.Join(err, skipped, readErr); err != nil {
		return err
	}
	v, err := m.Verify(file, genesis)
	if err != nil {
		return err
	}
	m.say("   %d bytes, verified against the genesis file of the common network alone\n", len(file))
	for _, part := range v.Parts {
		if part.Verdict == nil {
			m.say("   %s: its total is proven as imported; its orders stay private\n", part.Server)
		} else {
			rows := part.Verdict.Lineage.Rows
			m.say("   %s: %s, recomputed from %d signed orders\n", part.Server, rows[0].Text(), len(rows)-1)
		}
	}
	return nil
}
