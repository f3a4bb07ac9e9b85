package demo

import (
	"encoding/json"
	"fmt"

	"weir/app/auth"
	"weir/client"
	"weir/testnet"
)

// The organisations of the flight demo. Each runs one validator, and owns the schema of its name.
const (
	airline   = "airline"
	airport   = "airport"
	agency    = "agency"
	regulator = "regulator"
)

// organisations lists them in the order of their validators.
var organisations = [validators]string{airline, airport, agency, regulator}

// organisation returns the genesis role of an organisation that runs the given node.
func organisation(name string, admin *client.Key, node auth.Gateway) auth.Role {
	return auth.Role{
		Name: name, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{node.Node},
		Keys: []auth.RoleKey{{
			Key: auth.Key(admin.Public()), Writers: []string{auth.AnyWriter}, Admin: true,
		}},
	}
}

// flightHomes creates the nodes' homes, with one organisation for each validator. The default role
// becomes part of the airline, so that psql and weir sql need no further arguments on its node.
func (d *story) flightHomes(n *testnet.Network, appState []byte) error {
	g, err := auth.Parse(appState)
	if err != nil {
		return err
	}
	for i := range g.Roles {
		r := &g.Roles[i]
		if r.Name == producerRole {
			r.In = airport
			continue
		}
		r.In, r.Rights, r.Gateways = airline, []string{"CREATE"}, []string{g.Gateways[0].Node}
		r.Keys[0].Admin = false
	}
	for i, name := range organisations {
		key, err := client.HomeKeys(n.Dir).Create(name)
		if err != nil {
			return err
		}
		g.Roles = append(g.Roles, organisation(name, key, g.Gateways[i]))
	}
	return d.makeHomes(n, g)
}

// makeHomes creates the nodes' homes with the given genesis state.
func (d *story) makeHomes(n *testnet.Network, g *auth.Genesis) error {
	if err := g.Check(); err != nil {
		return err
	}
	state, err := json.Marshal(g)
	if err != nil {
		return fmt.Errorf("encode the genesis state: %w", err)
	}
	if d.Homes != nil {
		return d.Homes(n, state)
	}
	return testnet.MakeHomes(n, state)
}
