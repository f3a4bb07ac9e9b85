package gateway

import (
	"context"
	"fmt"
	"slices"

	"weir/client"
	"weir/client/route"
	"weir/edge/ingest"
	"weir/stream/value"
)

// routing returns the routing of a source that has one. Its parts are the networks of its targets.
func (in *input) routing() route.Routing {
	s := in.settings.Route
	r := route.Routing{
		Column: s.Column, Bounds: s.Bounds.Texts(), Default: s.Default, Values: map[string][]string{},
	}
	for name, keys := range s.Values {
		r.Values[name] = keys.Texts()
	}
	for _, to := range in.settings.To {
		network, _ := in.g.Settings.Relation(to)
		r.Parts = append(r.Parts, network)
	}
	return r
}

// checkRouteColumn refuses a key that may be the time of receipt, which can differ between the
// flows of one record.
func (in *input) checkRouteColumn(schema *client.Schema) error {
	s := in.settings
	if s.Route == nil {
		return nil
	}
	_, column, err := in.routing().For(schema)
	if err != nil {
		return err
	}
	k := schema.Types[column].Kind
	if (k == value.Timestamp || k == value.TimestampTZ) &&
		(s.Time != s.Route.Column || s.Time == "received") {
		return fmt.Errorf("a timestamp to route by must come from the records: set time = %q",
			s.Route.Column)
	}
	return nil
}

// route returns the part that a flow writes, or nil if it writes all rows.
func (f *flow) route() *ingest.Route {
	part := slices.Index(f.in.settings.To, f.to)
	if f.in.settings.Route == nil || part < 0 {
		return nil
	}
	g, routing := f.in.g, f.in.routing()
	return &ingest.Route{Routing: routing, Part: part, Verify: func(ctx context.Context) error {
		targets := map[string]route.Target{}
		for _, to := range f.in.settings.To {
			other, err := f.in.newFlow(to, "", nil, nil)
			if err != nil {
				return err
			}
			c, role := g.clients[other.network], g.Settings.Network[other.network].Role
			targets[other.network] = route.Target{Client: c, Config: client.WriterConfig{
				Key: other.key, Role: role, Relation: other.relation,
				Writer: c.Producer(ctx, other.key, role, f.producer),
			}}
		}
		return route.Verify(ctx, routing, targets)
	}}
}
