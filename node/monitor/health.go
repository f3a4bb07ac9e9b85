package monitor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"weir/client/api"
	"weir/consensus"
	"weir/node/httpapi"
)

// Member names the node and organisation of a validator.
type Member struct{ Node, Organisation string }

// Node holds the sources from which a node's health is computed.
type Node struct {
	ChainID    string
	Attendance interface {
		Report() consensus.AttendanceReport
	}
	// Block returns the last block that is visible to readers. The height is 0 before the first block.
	Block func() (height int64, blockTime time.Time)
	// Members returns the names of validators by address.
	Members func() map[[20]byte]Member
	// Joining describes the progress of a node that has no state yet, and returns "" once it has one.
	Joining func() string
	// Store returns the error that has stopped the ledger's store, or nil.
	Store func() error
}

// Network returns the state of the network as seen from this node.
func (n *Node) Network() *api.Network {
	r := n.Attendance.Report()
	return n.network(&r)
}

func (n *Node) network(r *consensus.AttendanceReport) *api.Network {
	out := &api.Network{
		ChainID: n.ChainID, Now: time.Now().UTC(), Validators: []api.Validator{},
	}
	var blockTime time.Time
	if out.Height, blockTime = n.Block(); out.Height > 0 {
		out.BlockTime = blockTime.UTC()
	}
	names := n.Members()
	for _, v := range r.Validators {
		who := names[[20]byte(v.Address)]
		one := api.Validator{
			Name: who.Node, Organisation: who.Organisation, Address: v.Address, Power: v.Power,
			Signed: v.Signed, Silent: v.Silent,
		}
		if v.Signed > 0 {
			at := v.At.UTC()
			one.LastSeen = &at
		}
		out.Validators = append(out.Validators, one)
	}
	slices.SortFunc(out.Validators, func(a, b api.Validator) int {
		return cmp.Or(cmp.Compare(b.Power, a.Power), strings.Compare(a.Name, b.Name),
			bytes.Compare(a.Address, b.Address))
	})
	out.Problem = n.Joining()
	if out.Problem == "" {
		out.Problem = problem(r, out.Validators)
	}
	return out
}

// Routes returns the health endpoints, which are served on all of the node's HTTP ports.
func (n *Node) Routes() []httpapi.Route {
	return []httpapi.Route{
		n.NetworkRoute(),
		{Pattern: "GET /livez", Handle: n.live},
		{Pattern: "GET /readyz", Handle: n.ready},
	}
}

// NetworkRoute returns the one of them that describes the validators.
func (n *Node) NetworkRoute() httpapi.Route {
	return httpapi.Route{Pattern: "GET " + api.PathNetwork, Handle: n.serveNetwork}
}

func (n *Node) serveNetwork(w http.ResponseWriter, _ *http.Request) error {
	body, err := json.Marshal(n.Network())
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_, err = w.Write(body)
	return ignore(err)
}

// ignore discards a write error. The client has disconnected, so it cannot be told.
func ignore(error) error { return nil }

// live serves the liveness probe. It fails only if the peers have advanced without this node, since
// a restart does not help when the entire network has halted.
func (n *Node) live(w http.ResponseWriter, _ *http.Request) error {
	r := n.Attendance.Report()
	if !r.LeftBehind || n.Joining() != "" {
		return writeProbe(w, "")
	}
	return writeProbe(w,
		fmt.Sprintf("This node has been stuck at block %d for %s while its peers advanced to %d.",
			r.Height, duration(r.StalledFor), r.Highest))
}

// ready serves the readiness probe.
func (n *Node) ready(w http.ResponseWriter, _ *http.Request) error {
	r := n.Attendance.Report()
	if err := n.Store(); err != nil {
		return writeProbe(w, "The ledger's store cannot write. See the node's log for the cause.")
	}
	if n.Joining() == "" && !r.CatchingUp && r.Height > 0 && r.SinceBlock < haltedAfter {
		return writeProbe(w, "")
	}
	if why := n.network(&r).Problem; why != "" {
		return writeProbe(w, why)
	}
	return writeProbe(w, "This node has no block yet.")
}

// writeProbe responds to a probe with 200 "ok" if problem is empty, and with 503 and the problem
// otherwise.
func writeProbe(w http.ResponseWriter, problem string) error {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	if problem == "" {
		_, err := fmt.Fprintln(w, "ok")
		return ignore(err)
	}
	w.WriteHeader(http.StatusServiceUnavailable)
	_, err := fmt.Fprintln(w, problem)
	return ignore(err)
}
