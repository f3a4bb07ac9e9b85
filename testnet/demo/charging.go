package demo

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/testnet"
)

// The organisations of the example. Each is a role with its own validator and key.
const (
	operator = iota // operates the charging points
	provider        // roaming provider, whose customers charge there
	supplier        // supplies the energy
	parties
)

var partyNames = [parties]string{"operator", "provider", "supplier"}

// Charging demonstrates how three organisations that do not trust one another bill charging
// sessions, from the records that meters sign to a proven bill.
func Charging(ctx context.Context, o Options) (err error) {
	dir, err := os.MkdirTemp("", "weir-demo-")
	if err != nil {
		return fmt.Errorf("make a directory: %w", err)
	}
	c := &charging{
		story: story{Options: o, dir: filepath.Join(dir, "network"), began: time.Now()},
	}
	defer func() {
		for _, p := range c.party {
			if p.client != nil {
				p.client.Close()
			}
		}
		if err == nil && o.Keep {
			c.sayConnect(partyNames[operator], provenBill, "provider.settlement")
			return
		}
		err = errors.Join(err, c.cleanUp(dir))
	}()
	return c.tell(ctx, []step{
		{"An operator of charging points, a roaming provider and an energy supplier start a validator " +
			"each", c.start},
		{"Each creates its own tables and the billing views", c.declare},
		{"They hand the views over to a role that they own together", c.handOver},
		{"The operator's gateway verifies and sends the meters' signed records", c.send},
		{"Read the bills", c.settle},
		{"The provider checks every record behind its bills, without a server", c.check},
		{
			"The operator bypasses its gateway with an altered record, and the provider disputes it",
			c.forge,
		},
		{"The provider cannot change the formula alone, but all can agree on a new one", c.amend},
		{"Prove the bills for November, and verify them without a server", c.proveBill},
		{"All three agree on a bill for each of the provider's drivers", c.billDrivers},
		{"A driver proves her own bill, and sees who approved its rules", c.proveAsDriver},
		{"All three approve the month end once, and October closes on schedule", c.schedule},
		{"The supplier corrects October's price, and November closes with the adjustment", c.correct},
		{"The supplier gets its statement for November, and verifies it without a server", c.issue},
	})
}

// charging is one run of the example.
type charging struct {
	story
	party   [parties]party
	meters  *meters
	genesis []byte // the genesis file, which is the trust root
	altered string // a record that was altered after its meter signed it
}

type party struct {
	key    *client.Key
	client *client.Client // connected to the party's own validator
	signer *client.Signer
}

// start creates and starts a network of three organisations.
func (c *charging) start(ctx context.Context) error {
	for i := range c.party {
		k, err := client.GenerateKey(partyNames[i])
		if err != nil {
			return err
		}
		c.party[i].key = k
	}
	ports, err := testnet.ChoosePorts(c.BasePort, parties)
	if err != nil {
		return err
	}
	if c.net, err = testnet.Create(testnet.Options{
		Dir: c.dir, ChainID: "weir-charging", Nodes: parties, Ports: ports, Homes: c.homes,
	}); err != nil {
		return err
	}
	if c.genesis, err = os.ReadFile(c.net.Genesis()); err != nil {
		return fmt.Errorf("read the genesis file: %w", err)
	}
	for i := range c.net.Nodes {
		if err := c.net.Start(i, !c.Keep); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readyWait)
	defer cancel()
	for i, n := range c.net.Nodes {
		st, err := c.net.WaitFor(ctx, i, func(st *api.Status) bool {
			return !st.CatchingUp && st.Height > 0
		})
		if err != nil {
			return err
		}
		p := &c.party[i]
		if p.client, err = client.New(n.HTTP()); err != nil {
			return err
		}
		if p.signer, err = p.client.NewSigner(ctx, p.key, partyNames[i]); err != nil {
			return err
		}
		c.say("   %s: process %d, block %d, key %.16s\n", partyNames[i], n.PID, st.Height, st.Validator)
	}
	return nil
}

// homes creates the nodes' homes, with three organisations in the genesis file instead of one.
func (c *charging) homes(n *testnet.Network, appState []byte) error {
	g, err := auth.Parse(appState)
	if err != nil {
		return err
	}
	g.Roles = nil
	for i, name := range partyNames {
		if err := client.HomeKeys(n.Dir).Save(c.party[i].key); err != nil {
			return err
		}
		g.Roles = append(g.Roles, organisation(name, c.party[i].key, g.Gateways[i]))
	}
	return c.makeHomes(n, g)
}

// declare creates the relations, each as its owner.
func (c *charging) declare(ctx context.Context) (err error) {
	if c.meters, err = newMeters(); err != nil {
		return err
	}
	for _, s := range []struct {
		owner int
		sql   string
	}{
		{operator, createRecords},
		{operator, createMeters},
		{operator, c.meters.insert()},
		{operator, createPrices},
		{operator, "INSERT INTO prices VALUES\n('2022-10-01Z', 0.39, 0), ('2022-11-01Z', 0.49, 0.35)"},
		{provider, createCards},
		{provider, "INSERT INTO cards VALUES\n('DKV_Testbox2'), ('CARD1'), ('CARD2'), ('CARD3')"},
		{provider, createDisputes},
		{supplier, createEnergy},
		{supplier, "INSERT INTO energy_prices VALUES\n('2022-10-01Z', 0.19), ('2022-11-01Z', 0.26)"},
		{operator, "GRANT SELECT ON records, meters, prices TO provider"},
		{provider, "GRANT SELECT ON cards, disputes TO operator"},
		{supplier, "GRANT SELECT ON energy_prices TO provider"},
		{operator, createReadings},
		{operator, createSessions},
		{operator, createCharges},
		{operator, "GRANT SELECT ON sessions, charges TO provider"},
		{provider, createSettlement},
	} {
		r, err := c.exec(ctx, s.owner, s.sql)
		if err != nil {
			return err
		}
		c.say("   block %-4d %-9s %s\n", r.Height, partyNames[s.owner], headline(s.sql))
	}
	return nil
}

// exec runs a statement as a party, and waits until all validators have committed its block.
func (c *charging) exec(ctx context.Context, who int, sql string) (*api.Receipt, error) {
	r, err := c.party[who].signer.Exec(ctx, sql)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", headline(sql), err)
	}
	return r, c.reach(ctx, r.Height)
}
