package ingest

import (
	"context"
	"strings"

	"weir/client"
	"weir/client/route"
	"weir/edge/record"
	"weir/stream/value"
)

// Route restricts ingestion to the rows of one part. Every part reads all records.
type Route struct {
	route.Routing
	Part int // index in Parts
	// Verify checks that no part knows the producer under another routing. It is called until this
	// part has recorded the routing, so that the parts fail independently afterwards.
	Verify func(context.Context) error
}

// checkRouting compares the routing with that of the producer's positions. It returns the suffix of
// their names, and removes it from them.
func (p *ingester) checkRouting(
	ctx context.Context, positions []client.Position,
) (suffix string, err error) {
	if p.Route != nil {
		if p.router, p.routeColumn, err = p.Route.For(p.w.Schema()); err != nil {
			return "", err
		}
		if suffix = p.router.Suffix(p.Route.Part); len(positions) == 0 {
			return suffix, p.Route.Verify(ctx)
		}
	}
	err = route.CheckPositions(positions, suffix)
	for i := range positions {
		positions[i].Source = strings.TrimSuffix(positions[i].Source, suffix)
	}
	return suffix, err
}

// routeChange reduces the change of the decoded row to its effect on this part. An update that
// moves a row is a delete in one part and an insert in another.
func (p *ingester) routeChange(c Change) (Change, error) {
	if p.Route == nil || c.Action == Ignore || c.Action == Truncate {
		return c, nil
	}
	owns := func(row []value.Datum) (bool, error) {
		part, err := p.router.Part(row[p.routeColumn])
		return err == nil && part == p.Route.Part, err
	}
	here, err := owns(p.row)
	if err != nil {
		return c, &record.DecodeError{Reason: err.Error()}
	}
	wasHere := false
	if c.OldKey != nil {
		wasHere, _ = owns(c.OldKey) // a key without a part was never written
	}
	switch {
	case !here && wasHere:
		copy(p.row, c.OldKey)
		return Change{Action: Delete}, nil
	case !here:
		return Change{Action: Ignore}, nil
	case !wasHere:
		c.OldKey = nil
	}
	return c, nil
}
