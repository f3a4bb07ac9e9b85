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

// Member is whose validator has an address.
type Member struct{ Node, Organisation string }

// Node is what is known of a node beside its blocks.
type Node struct {
	ChainID string
	Book    interface {
		Report() consensus.AttendanceReport
	}
	// Block is the last one that readers see, 0 before the first.
	Block func() (height int64, made time.Time)
	// Members are the validators with a name, by their address.
	Members func() map[[20]byte]Member
	// Joining says what a node does that has no state yet, empty if it has one.
	Joining func() string
	// Store returns why the ledger's store does not write, nil if it does.
	Store func() error
}

// Network is how the network looks from the node.
func (n *Node) Network() *api.Network {
	r := n.Book.Report()
	return n.network(&r)
}

func (n *Node) network(r *consensus.AttendanceReport) *api.Network {
	out := &api.Network{
		ChainID: n.ChainID, Now: time.Now().UTC(), Validators: []api.Validator{},
	}
	var made time.Time
	if out.Height, made = n.Block(); out.Height > 0 {
		out.BlockTime = made.UTC()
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

// Routes are the paths that the node answers about itself, on any of its HTTP ports.
func (n *Node) Routes() []httpapi.Route {
	return []httpapi.Route{
		{Pattern: "GET " + api.PathNetwork, Handle: n.serveNetwork},
		{Pattern: "GET /livez", Handle: n.live},
		{Pattern: "GET /readyz", Handle: n.ready},
	}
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

// ignore drops the error of a reader who has gone: nothing can be told to him.
func ignore(error) error { return nil }

// live answers whether the process does its work. Only a restart helps a node whose peers go on
// without it; it helps no node of a network that stands still.
func (n *Node) live(w http.ResponseWriter, _ *http.Request) error {
	r := n.Book.Report()
	if !r.LeftBehind || n.Joining() != "" {
		return say(w, "")
	}
	return say(w, fmt.Sprintf("This node has stood at block %d for %s while its peers went on to %d.",
		r.Height, duration(r.StalledFor), r.Highest))
}

// ready answers whether clients should use this node now.
func (n *Node) ready(w http.ResponseWriter, _ *http.Request) error {
	r := n.Book.Report()
	if err := n.Store(); err != nil {
		return say(w, "The ledger's store does not write. The log of the node says why.")
	}
	if n.Joining() == "" && !r.CatchingUp && r.Height > 0 && r.SinceBlock < standing {
		return say(w, "")
	}
	if why := n.network(&r).Problem; why != "" {
		return say(w, why)
	}
	return say(w, "This node has no block yet.")
}

// say answers a probe: ok, or what is wrong.
func say(w http.ResponseWriter, wrong string) error {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	if wrong == "" {
		_, err := fmt.Fprintln(w, "ok")
		return ignore(err)
	}
	w.WriteHeader(http.StatusServiceUnavailable)
	_, err := fmt.Fprintln(w, wrong)
	return ignore(err)
}
