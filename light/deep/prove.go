package deep

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"weir/app/link"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/networks"
	"weir/client/ranges"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
)

// Prover fetches deep proofs.
type Prover struct {
	// Networks has the sources that the user may read. A source of north is looked up as
	// "north/NAME", and then by its name alone.
	Networks networks.File
	Complete bool // as in api.WhyOptions
	// Skipped is called for each source, or lineage of a source, that is left out.
	Skipped func(server string, reason error)
}

// Prove returns a deep proof for a query that selects rows of a materialized view. The verdict
// shows that the file is consistent, but takes the header of the first network on its node's word.
func (p *Prover) Prove(ctx context.Context, c *client.Client, query string) (
	b []byte, v *verdict.Verdict, err error,
) {
	defer refuseOnPanic(&err)
	l, err := c.Why(ctx, query, api.WhyOptions{Proof: true, Complete: p.Complete})
	if err != nil {
		return nil, nil, err
	}
	f := &file{proof: l.Proof}
	ctx = api.WithSearchPath(ctx, api.SearchPath{}) // it applies only to the first network
	root, err := p.addParts(ctx, c, f, "", 0)
	if err == nil {
		v, _, err = f.verify(root, optionsOf(ctx, c))
	}
	return f.append([]byte(magic)), v, err
}

func interruptedBy(ctx context.Context) verify.Options {
	return verify.Options{Watch: func(int64) error { return ctx.Err() }}
}

// optionsOf returns the options for a file that was asked of c.
func optionsOf(ctx context.Context, c *client.Client) verify.Options {
	o := interruptedBy(ctx)
	o.Database = c.Database()
	return o
}

// addParts completes a file that has only its proof, and returns the header of that proof.
func (p *Prover) addParts(ctx context.Context, c *client.Client, f *file, path string, level int) (
	root comet.Root, err error,
) {
	e, err := verify.Decode(f.proof)
	if err != nil {
		return root, err
	}
	root = e.OwnRoot()
	rep, err := verify.Verify(f.proof, root, optionsOf(ctx, c))
	if err != nil {
		return root, err
	}
	all := importsOf(rep.Lineage)
	if len(all) == 0 || level > link.MaxLevel {
		return root, nil
	}
	links, err := f.fetchLinks(ctx, c, e.Height)
	if err != nil {
		return root, fmt.Errorf("prove the links: %w", err)
	}
	for _, m := range all {
		if source, err := p.fetchPart(ctx, m, links, path+m.server, level+1); err != nil {
			p.Skipped(path+m.server, err)
		} else {
			f.parts = append(f.parts, part{m.def.ID, m.server, source})
		}
	}
	return root, ctx.Err()
}

func (f *file) fetchLinks(
	ctx context.Context, c *client.Client, height int64,
) (provenLinks, error) {
	q := ranges.Request{Height: height, Trees: []ranges.Tree{
		{Unit: units.System(units.KindLinks), Lo: []byte{0x01}, Hi: []byte{0xff}},
	}}
	b, err := c.Ask(ctx, http.MethodPost, api.PathRanges, q.Append(nil))
	if err != nil {
		return nil, err
	}
	err = ranges.Check(b, func(a *ranges.Answer) error {
		f.units, f.links = a.Units, a.Parts[0].Proof
		return nil
	})
	if err != nil {
		return nil, err
	}
	return f.provenLinks()
}

func (p *Prover) fetchPart(
	ctx context.Context, m *imported, links provenLinks, path string, level int,
) (*file, error) {
	if s := link.LoadServer(links, m.server); s.Database != "" {
		return nil, fmt.Errorf("a deep proof cannot continue in another database: prove the rows of %q "+
			"with --database", s.Database)
	}
	network, found := p.Networks[path]
	if !found {
		network = p.Networks[m.server]
	}
	c, err := network.Connect()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	var v *verdict.Verdict
	f, l := new(file), link.Load(links, m.def.ID, m.server)
	if f.proof, err = p.fetchRows(ctx, c, asOf(m.query(), l), path); err != nil {
		// The source may have pruned that height, and still have the rows.
		if f.proof, err = p.fetchRows(ctx, c, m.query(), path); err == nil {
			f.proof, err = anchor(f.proof, link.LoadServer(links, m.server))
		}
	}
	if err == nil {
		_, err = p.addParts(ctx, c, f, path+"/", level)
	}
	if err == nil {
		v, err = f.verifyPart(m, l, links, interruptedBy(ctx))
	}
	if err == nil && p.Complete && v.Lineage != nil && !v.Complete {
		err = errors.New("the source's proof does not show that its lineage is complete")
	}
	return f, err
}

// fetchRows proves rows with their lineage, or without if they have none or it is not readable.
func (p *Prover) fetchRows(
	ctx context.Context, c *client.Client, query, path string,
) ([]byte, error) {
	l, reason := c.Why(ctx, query, api.WhyOptions{Proof: true, Complete: p.Complete})
	if reason == nil {
		if e, err := verify.Decode(l.Proof); err != nil || e.Lineage != nil {
			return l.Proof, err
		}
		reason = errors.New("the node's proof has no lineage")
	}
	b, err := c.ProveRanges(ctx, query)
	if err == nil {
		p.Skipped(path, fmt.Errorf("only the imported rows are proven, not their inputs: %w", reason))
	}
	return b, err
}

// anchor makes the headers of a proof start at a server's header.
func anchor(proof []byte, s *link.Server) ([]byte, error) {
	e, err := verify.Decode(proof)
	if err != nil || s.Anchor == nil {
		return nil, errors.Join(err, errors.New("the proof cannot be tied to the server's header"))
	}
	e.Chain.Anchor = s.Anchor
	e.Chain.Links = slices.DeleteFunc(e.Chain.Links, func(l comet.Link) bool {
		return l.Header.Height <= s.Height
	})
	return verify.Build(e)
}
