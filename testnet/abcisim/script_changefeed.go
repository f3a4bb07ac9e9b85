package abcisim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/cockroachdb/datadriven"

	"weir/app"
	"weir/node/changefeed"
	"weir/node/subscribe"
	"weir/stream/sql"
)

// changefeed reads the changes of a query on the second node, which crashes before every command.
// It prints each height that has changes, and the error if the changefeed ends early.
func (x *Script) changefeed(d *datadriven.TestData) string {
	a := x.nodes[1].app
	last := int(a.Snapshot().Height())
	after, height := 0, -1
	d.MaybeScanArgs(x.t, "after", &after)
	if d.MaybeScanArgs(x.t, "snapshot", &height); height >= 0 {
		after = height
	}
	d.MaybeScanArgs(x.t, "to", &last)
	began, err := a.SnapshotAt(int64(max(after, 1)))
	if err != nil {
		return describe(err)
	}
	raws, err := sql.Parse(d.Input)
	if err != nil {
		return describe(err)
	}
	st, err := sql.Bind(raws[0], began.Catalog, x.binding())
	if err != nil {
		return describe(err)
	}
	f, err := changefeed.New(a, committed{a}).Open(x.t.Context(), subscribe.Request{
		Query: st.(*sql.Select).Plan, Catalog: began.Catalog, After: int64(after),
		Snapshot: height >= 0, UpTo: int64(last),
	})
	if err != nil {
		return describe(err)
	}
	defer f.Close()
	var out strings.Builder
	for {
		p, err := f.Next(x.t.Context())
		if errors.Is(err, io.EOF) {
			return out.String()
		}
		if err != nil {
			return out.String() + describe(err)
		}
		if p.Rows.Len > 0 {
			fmt.Fprintf(&out, "height %d\n", p.Height)
		}
		for i := range p.Rows.Len {
			fmt.Fprintf(&out, "%+d%s", p.Rows.Weight(i), line(p.Rows.Row(i)))
		}
	}
}

// committed implements changefeed.Heights for an application that commits no blocks while a
// changefeed waits.
type committed struct{ a *app.App }

func (c committed) Reach(ctx context.Context, height int64) error {
	if s := c.a.Snapshot(); s != nil && s.Height() >= height {
		return nil
	}
	<-ctx.Done()
	return ctx.Err()
}
