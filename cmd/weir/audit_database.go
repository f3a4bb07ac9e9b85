package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"

	"github.com/spf13/cobra"

	"weir/app"
	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/ledger/store"
	"weir/node/maintenance"
	"weir/node/private"
)

// databaseAuditFlags are the flags of weir audit for a private database.
type databaseAuditFlags struct{ name, keys, query string }

func (f *databaseAuditFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.name, "database", "", "`name` of a private database to replay")
	cmd.Flags().StringVar(&f.keys, "keys-of", "",
		"`directory` whose folder keys has a member's database keys (default: the home)")
	cmd.Flags().StringVarP(&f.query, "command", "c", "",
		"query to answer from the replayed database, without privileges or policies")
	cli.Heading(cmd, "Private databases", "database", "keys-of", "command")
}

// databaseAudit is the output of weir audit --database.
type databaseAudit struct {
	*private.Replayed
	Columns []string    `json:"columns,omitempty"`
	Rows    [][]*string `json:"rows,omitempty"`
}

// auditDatabase brings the network's state from its newest checkpoint to its last block, and
// replays a database from it.
func auditDatabase(ctx context.Context, sh *shell, dir, keys string, o maintenance.AuditOptions,
	f databaseAuditFlags,
) (err error) {
	scratch, err := os.MkdirTemp("", "weir-audit")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	kv, err := store.OpenPebble("scratch", scratch)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	var out databaseAudit
	if o.From = o.To; o.To == 0 {
		o.From = math.MaxInt64
	}
	o.Then = func(network *app.Snapshot) (err error) {
		fmt.Fprintf(sh.err, "replaying %s as of block %d of the network\n", f.name, network.Height())
		out.Replayed, err = private.Replay(ctx, network, f.name, private.NewKeyFolder(keys).Find, kv)
		if err != nil || f.query == "" {
			return err
		}
		out.Columns, out.Rows, err = out.Query(f.query)
		return err
	}
	r, err := maintenance.Audit(ctx, dir, o)
	if err != nil {
		return err
	} else if r.Fault != nil {
		return errors.New("the network's own blocks do not agree with its headers: run weir audit")
	}
	return sh.print(out, func() { out.print(sh.out) })
}

func (a *databaseAudit) print(out io.Writer) {
	fmt.Fprintf(out, "database %s has the app hash %X after block %d, in header %s\n", a.Database,
		[]byte(a.AppHash), a.Height, a.Header)
	if a.Base > 0 {
		fmt.Fprintf(out, "the replay began after block %d, from a snapshot that all members had "+
			"confirmed\n", a.Base)
	}
	if a.Incomplete {
		fmt.Fprintln(out, "the database goes on under a later key, which was not given")
	}
	var rows [][]string
	for _, m := range a.Members {
		rows = append(rows, []string{
			term.Printable(m.Org), fmt.Sprint(m.Signed), fmt.Sprint(m.Queued), fmt.Sprint(m.Skipped), m.Last,
		})
	}
	header := []string{"member", "signed up to", "queued", "skipped entries", "last skipped"}
	term.Table(out, header, rows, []bool{false, true, true, true, false})
	if rows = nil; a.Columns == nil {
		return
	}
	for _, row := range a.Rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			if cell != nil {
				cells[i] = term.Printable(*cell)
			}
		}
		rows = append(rows, cells)
	}
	fmt.Fprintln(out)
	term.Table(out, a.Columns, rows, make([]bool, len(a.Columns)))
}
