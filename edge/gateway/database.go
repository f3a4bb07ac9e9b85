package gateway

import (
	"context"
	"errors"
	"fmt"

	"weir/edge/source"
)

// SourceComparison is the result of comparing the tables of one database source.
type SourceComparison struct {
	Source string              `json:"source"`
	Tables []source.Comparison `json:"tables"`
}

// Compare compares the tables of the named database source with the network, or those of all
// database sources if name is empty.
func (g *Gateway) Compare(ctx context.Context, name string) (out []SourceComparison, err error) {
	err = g.eachDatabase(ctx, name, func(name string, o *source.Instance, d source.Destination) error {
		tables, err := o.Compare(ctx, d)
		out = append(out, SourceComparison{name, tables})
		return err
	})
	return out, err
}

// SourceCleanup lists the objects that were removed from the database of one source.
type SourceCleanup struct {
	Source  string   `json:"source"`
	Removed []string `json:"removed"`
}

// Cleanup removes what the named database source has created in its database, or what all database
// sources have if name is empty. After an error it returns what it has removed so far.
func (g *Gateway) Cleanup(
	ctx context.Context, name string, allNetworks bool,
) (out []SourceCleanup, err error) {
	err = g.eachDatabase(ctx, name, func(name string, o *source.Instance, d source.Destination) error {
		removed, err := o.Cleanup(ctx, d, allNetworks)
		if err == nil || len(removed) > 0 {
			out = append(out, SourceCleanup{name, append([]string{}, removed...)})
		}
		return err
	})
	return out, err
}

// eachDatabase calls visit for the database source with this name, or for all if name is empty.
func (g *Gateway) eachDatabase(
	ctx context.Context, name string,
	visit func(name string, o *source.Instance, d source.Destination) error,
) error {
	found := false
	for _, in := range g.inputs {
		if name != "" && in.settings.Name != name {
			continue
		}
		o, err := in.openDryRun(ctx)
		defer in.closeSource(o)
		if err == nil && in.replicates {
			found = true
			d := source.Destination{Relations: in.tables()}
			network, _ := g.Settings.Relation(in.settings.To[0])
			if d.Client, err = g.client(network); err == nil {
				err = visit(in.settings.Name, o, d)
			}
		}
		if err != nil {
			return fmt.Errorf("source %q: %w", in.settings.Name, err)
		}
	}
	switch {
	case found:
		return nil
	case name != "":
		return fmt.Errorf("there is no database source %q", name)
	}
	return errors.New("there is no database source, such as postgres://user@host/database")
}
