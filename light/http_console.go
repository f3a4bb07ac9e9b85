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
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/subscribe"
	"weir/web"
	"weir/web/verify"
)

// Routes returns the routes of the console, of the endpoints that its pages call, and of
// changefeeds.
func (d *httpBackend) Routes(log *slog.Logger) []httpapi.Route {
	feeds := subscribe.Endpoint{Sessions: d.Sessions, Source: feedSource{d.Node}, Log: log}
	return append(httpapi.Routes(web.Files, verify.Files), feeds.Route(), subscribe.TicketRoute(),
		httpapi.Route{Pattern: "GET " + api.PathGenesis, Handle: d.sendGenesis},
		httpapi.Route{
			Pattern: "GET " + api.PathRelations,
			Handle: func(w http.ResponseWriter, r *http.Request) error {
				out, err := d.relations(r.Context(), r.URL.Query().Get("brief") != "")
				return sendJSON(w, out, err)
			},
		},
		httpapi.Route{
			Pattern: "GET " + api.PathNetwork,
			Handle: func(w http.ResponseWriter, r *http.Request) error {
				out, err := d.network(r.Context())
				return sendJSON(w, out, err)
			},
		})
}

func sendJSON(w http.ResponseWriter, v any, err error) error {
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_ = json.NewEncoder(w).Encode(v) // an error means that the client has disconnected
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
	_, _ = w.Write(d.Genesis) // an error means that the client has disconnected
	return nil
}

// fetchUnverified decodes one node's response to a request for unprovable information into v, and
// returns that node's URL. If no node responds it returns "", and the page omits the information.
func (d *httpBackend) fetchUnverified(ctx context.Context, path string, v any) (by string) {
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

// relations lists the relations of the verified catalog, with the verified next offset of each
// stream. The other statistics are reported by a node and are unverified.
func (d *httpBackend) relations(ctx context.Context, brief bool) (*api.Relations, error) {
	s, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	next, err := s.Ends(ctx)
	if err != nil {
		return nil, httpquery.Error(err)
	}
	var reported api.Relations
	out := &api.Relations{Height: s.Height(), BlockTime: s.Head().Now, Relations: []api.RelationInfo{}}
	out.SaidBy = d.fetchUnverified(ctx, api.PathRelations+"?brief=1", &reported)
	numbers := map[uint32]*api.RelationInfo{}
	for i := range reported.Relations {
		numbers[reported.Relations[i].ID] = &reported.Relations[i]
	}
	for _, def := range httpquery.All(s.Catalog()) {
		listed := httpquery.Listed(s.Catalog(), s.Status, def, brief)
		if n := numbers[def.ID]; n != nil {
			listed.Rows, listed.Late, listed.Rejected = n.Rows, n.Late, n.Rejected
			listed.Private = n.Private
			listed.WaitingFor = lightclient.Plain(n.WaitingFor)
			for _, w := range n.Watermarks {
				w.Column = lightclient.Plain(w.Column)
				listed.Watermarks = append(listed.Watermarks, w)
			}
		}
		listed.Next = next[def.ID]
		out.Relations = append(out.Relations, listed)
	}
	return out, nil
}

// network returns the verified validator set, with a node's unverified report on each validator.
func (d *httpBackend) network(ctx context.Context) (*api.Network, error) {
	h, err := d.Follower.Newest(ctx, 0, math.MaxInt64)
	if err != nil {
		return nil, httpError(err)
	}
	var reported api.Network
	out := &api.Network{
		ChainID: h.Header.ChainID, Height: h.State(), BlockTime: h.Now, Now: time.Now().UTC(),
	}
	out.SaidBy = d.fetchUnverified(ctx, api.PathNetwork, &reported)
	out.Problem = lightclient.Plain(reported.Problem)
	known := map[string]*api.Validator{}
	for i := range reported.Validators {
		known[string(reported.Validators[i].Address)] = &reported.Validators[i]
	}
	ahead := out.Now.Sub(reported.Now) // how far the local clock is ahead of the node's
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
