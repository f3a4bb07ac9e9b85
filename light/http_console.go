package light

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"time"

	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verify/comet"
	"weir/node/answers"
	"weir/node/httpapi"
	"weir/node/subscribe"
	"weir/web"
	"weir/web/verify"
)

// Routes are the console with what its pages ask, and feeds of changes.
func (d *httpBackend) Routes(log *slog.Logger) []httpapi.Route {
	feeds := subscribe.Door{Sessions: d.Sessions, Source: d.Changes, Log: log}
	return append(httpapi.Routes(web.Files, verify.Files), feeds.Route(),
		httpapi.Route{Pattern: "GET " + api.PathGenesis, Handle: d.sendGenesis},
		httpapi.Route{
			Pattern: "GET " + api.PathRelations,
			Handle: func(w http.ResponseWriter, r *http.Request) error {
				out, err := d.relations(r.Context(), r.URL.Query().Get("brief") != "")
				return send(w, out, err)
			},
		},
		httpapi.Route{
			Pattern: "GET " + api.PathNetwork,
			Handle: func(w http.ResponseWriter, r *http.Request) error {
				out, err := d.network(r.Context())
				return send(w, out, err)
			},
		})
}

func send(w http.ResponseWriter, v any, err error) error {
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_ = json.NewEncoder(w).Encode(v) // a failure means that the caller is gone
	return nil
}

func (d *httpBackend) sendGenesis(w http.ResponseWriter, _ *http.Request) error {
	if d.Genesis == nil {
		return &api.Error{
			Status: http.StatusNotFound, SQLState: "42704",
			Message: "this light node trusts a header, and has no genesis file",
			Hint:    "Ask a member of the network for genesis.json.",
		}
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(d.Genesis) // a failure means that the caller is gone
	return nil
}

// said asks one node for what cannot be proven. Nobody's answer is no error: the page does without.
func (d *httpBackend) said(ctx context.Context, path string, v any) (by string) {
	err := d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := n.Client.Ask(ctx, http.MethodGet, path, nil)
		if err == nil {
			err = json.Unmarshal(b, v)
		}
		by = n.URL
		return err
	})
	if err != nil {
		return ""
	}
	return by
}

// relations lists what the verified catalog has, and how far each stream has come. The other
// numbers are a node's.
func (d *httpBackend) relations(ctx context.Context, brief bool) (*api.Relations, error) {
	s, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	next, err := s.Ends(ctx)
	if err != nil {
		return nil, answers.Error(err)
	}
	var theirs api.Relations
	out := &api.Relations{Height: s.Height(), BlockTime: s.Head().Now, Relations: []api.Listed{}}
	out.SaidBy = d.said(ctx, api.PathRelations+"?brief=1", &theirs)
	numbers := map[uint32]*api.Listed{}
	for i := range theirs.Relations {
		numbers[theirs.Relations[i].ID] = &theirs.Relations[i]
	}
	for _, def := range answers.All(s.Catalog()) {
		one := answers.Listed(s.Catalog(), s.Status, def, brief)
		if n := numbers[def.ID]; n != nil {
			one.Rows, one.Late, one.Rejected = n.Rows, n.Late, n.Rejected
			one.WaitingFor = lightclient.Plain(n.WaitingFor)
			for _, w := range n.Watermarks {
				w.Column = lightclient.Plain(w.Column)
				one.Watermarks = append(one.Watermarks, w)
			}
		}
		one.Next = next[def.ID]
		out.Relations = append(out.Relations, one)
	}
	return out, nil
}

// network tells who validates, which is verified, and what a node says about them.
func (d *httpBackend) network(ctx context.Context) (*api.Network, error) {
	h, err := d.Follower.Newest(ctx, 0, math.MaxInt64)
	if err != nil {
		return nil, answers.Error(d.ClientError(err))
	}
	var theirs api.Network
	out := &api.Network{
		ChainID: h.Header.ChainID, Height: h.State(), BlockTime: h.Now, Now: time.Now().UTC(),
	}
	out.SaidBy = d.said(ctx, api.PathNetwork, &theirs)
	out.Problem = lightclient.Plain(theirs.Problem)
	known := map[string]*api.Validator{}
	for i := range theirs.Validators {
		known[string(theirs.Validators[i].Address)] = &theirs.Validators[i]
	}
	ahead := out.Now.Sub(theirs.Now) // of this clock
	for i := range h.Set {
		out.Validators = append(out.Validators, validator(&h.Set[i], known, ahead))
	}
	return out, nil
}

func validator(
	v *comet.Validator, known map[string]*api.Validator, ahead time.Duration,
) api.Validator {
	address := v.Address()
	out := api.Validator{Address: address[:], Power: v.Power}
	n := known[string(address[:])]
	if n == nil {
		out.Name = fmt.Sprintf("%X", address[:4])
		return out
	}
	out.Name, out.Organisation = lightclient.Plain(n.Name), lightclient.Plain(n.Organisation)
	out.Signed, out.Silent = n.Signed, n.Silent
	if n.LastSeen != nil {
		seen := n.LastSeen.Add(ahead)
		out.LastSeen = &seen
	}
	return out
}
