package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/stream/value"
)

// Attempts is how often in a row a load begins anew without a row of its own getting in, because
// somebody else writes to its lane.
const Attempts = 20

// Job says how files are loaded.
type Job struct {
	Client *client.Client
	Writer client.WriterConfig
	Batch  int  // rows of a batch at most; 0 means client.DefaultBatchRows
	Close  bool // the producer sends no more behind the file
	// Complete says that a last line without a line end is whole, also in a file that has just been
	// written.
	Complete bool
	File     FileConfig
	Format   string    // csv or ndjson, for what is text; empty: by the file's name
	Aside    bool      // bad rows go into FILE.bad.csv
	In       io.Reader // standard input
	Progress *Progress // of all files; nil: each file has its own
	Out      io.Writer
	Seal     []Seal   // columns to seal
	Key      []string // columns for the primary key of a table that Statement makes; none: a stream
	Home     string   // keeps the keys that seal
}

// Result is what became of a file.
type Result struct {
	Relation   string  `json:"relation"`
	Writer     string  `json:"writer"`
	Skipped    uint64  `json:"skipped"` // rows that were in already
	Rows       uint64  `json:"rows"`    // rows sent and committed
	api.Judged         // of Rows
	Height     int64   `json:"height"` // block of the last acknowledged batch
	Seconds    float64 `json:"seconds"`
	Aside      int     `json:"aside"`              // bad rows that were not sent
	Waits      int     `json:"waits,omitempty"`    // number of a last line that may be half written
	BadFile    string  `json:"bad_file,omitempty"` // where they are
}

// run is the load of one file.
type run struct {
	Job
	name string
	told bool // what was found out about the file
	seal *sealer
	res  Result

	limit   int    // of rows in a batch, while a row is looked for that the table refuses
	refused string // why it has refused the next row
}

// Run loads a file. What an earlier load had under way may still come in when this one has begun:
// then it goes on behind that.
func (j Job) Run(ctx context.Context, name string) (*Result, error) {
	r := &run{Job: j, name: name}
	r.res = Result{Relation: j.Writer.Relation, Writer: j.Writer.Writer}
	in, err := open(ctx, name, j.In)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if r.Progress == nil {
		r.Progress = NewProgress(r.Out, 0)
		defer r.Progress.Finish()
	}
	start := time.Now()
	aside := r.badRows()
	defer aside.close()
	once := aside.once()
	for left := Attempts; ; left-- {
		before := r.res.Rows
		err := r.attempt(ctx, in, aside, once)
		r.res.Seconds = time.Since(start).Seconds()
		if r.narrow(err) {
			left++
			continue
		}
		if !client.Moved(err) {
			return &r.res, err
		}
		if left == 0 {
			return &r.res, taken(r.Writer.Writer, err)
		}
		if r.res.Rows > before {
			left = Attempts
		}
	}
}

// narrower is how many times smaller the next batches are while a row is looked for.
const narrower = 16

// narrow finds the row that a table refuses. It refuses a batch whole, and says nothing of the row:
// so smaller ones are sent, until the row is alone. Then it is a bad row as others.
func (r *run) narrow(err error) bool {
	if !client.Refused(err) {
		return false
	}
	size := cmp.Or(r.limit, r.Batch, client.DefaultBatchRows)
	if r.limit = size / narrower; size == 1 {
		r.refused = client.Reason(err)
		return true
	}
	r.limit = max(1, r.limit)
	return true
}

// taken is the error of a producer as which somebody else sends rows all the time.
func taken(writer string, err error) error {
	return fmt.Errorf("another program is sending rows as producer %s: run this command again when "+
		"it has ended, or choose another --writer (%w)", writer, err)
}

func (r *run) attempt(
	ctx context.Context, in *input, aside *badFile, once func(BadRow) error,
) error {
	cfg := r.Writer
	cfg.Acknowledged = func(a *api.Receipt, rows int) {
		r.res.Height = max(r.res.Height, a.Height)
		r.res.Rows += uint64(rows)
		r.res.Add(a)
		r.Progress.add(rows)
	}
	cfg.Committed = func(p client.Position) { r.Progress.reached(p.Next) }
	w, err := r.Client.NewWriter(ctx, cfg)
	if err != nil {
		return err
	}
	defer w.Close()
	config, counted, err := r.config(w, once)
	if err != nil {
		return err
	}
	src, err := r.open(w, in, config)
	if bad := (*BadRows)(nil); r.refused != "" && errors.As(err, &bad) {
		return fmt.Errorf("%w; the rows before it are loaded", bad.Listed[0])
	}
	r.refused = ""
	if err != nil {
		return err
	}
	r.Progress.open(in, src)
	committed := r.res.Rows
	skipped := func(rows uint64) { r.res.Skipped = rows - min(rows, committed) }
	if counted {
		err = r.byCount(ctx, w, src, skipped)
	} else {
		skipped(src.In())
		err = r.write(ctx, w, src)
	}
	if err != nil {
		return err
	}
	r.Progress.done(in)
	r.res.Aside, r.res.BadFile, r.res.Waits = aside.rows, aside.path, src.Waits()
	return aside.close()
}

// badRows is where the bad rows of the file go.
func (r *run) badRows() *badFile {
	name := unpacked(r.name)
	if r.name == Stdin {
		name = "stdin.csv"
	}
	switch ext := strings.ToLower(filepath.Ext(name)); ext {
	case ".xlsx", ".xlsm", ".parquet":
		name = name[:len(name)-len(ext)] + ".csv"
	}
	return &badFile{name: name}
}

func (r *run) write(ctx context.Context, w *client.Writer, src *File) error {
	l, err := newLoader(src, w, cmp.Or(r.limit, r.Batch), r.sealer(ctx, w))
	if err == nil {
		_, err = l.Run(ctx)
	}
	if err == nil && r.Close {
		err = w.WriteClose()
	}
	if err != nil {
		return err
	}
	return w.Flush()
}

func (r *run) sealer(
	ctx context.Context, w *client.Writer,
) func([]*value.Vec) ([]*value.Vec, error) {
	if len(r.Seal) == 0 {
		return nil
	}
	return func(cols []*value.Vec) ([]*value.Vec, error) {
		return r.seal.seal(ctx, w.Schema().Relation, cols)
	}
}

// byCount takes as many rows of the file for in as the producer has sent: the network keeps no
// positions.
func (r *run) byCount(
	ctx context.Context, w *client.Writer, f *File, skipped func(uint64),
) error {
	_, err := client.Load(ctx, w, f, client.LoadConfig{
		BatchRows: r.Batch, CloseLane: r.Close,
		Skipped: func(rows uint64) {
			skipped(rows)
			fmt.Fprintf(r.Out, "%s: protocol version 1 does not track files: skipping as many rows as "+
				"producer %s has sent, %d\n", r.name, r.Writer.Writer, rows)
		},
	})
	return err
}

// config says how the file is read, and whether the network keeps no positions.
func (r *run) config(
	w *client.Writer, aside func(BadRow) error,
) (c FileConfig, counted bool, err error) {
	c = r.File
	c.Refused = r.refused
	if r.Aside {
		c.Aside = aside
	}
	c.Places, c.Unplaced, err = w.Positions()
	if !errors.Is(err, client.ErrNoPositions) {
		return c, false, err
	}
	switch {
	case c.Again || c.New || c.FromLine > 0:
		return c, true, errors.New("the network runs protocol version 1: " +
			"--again, --new and --from-line require version 2")
	case len(r.Seal) > 0:
		return c, true, errors.New("the network runs protocol version 1: --seal requires version 2")
	}
	return c, true, nil
}

// open finds out how the file is written and where it goes on.
func (r *run) open(w *client.Writer, in *input, config FileConfig) (*File, error) {
	growing, err := in.growing()
	if err != nil {
		return nil, err
	}
	config.Growing = growing && !r.Complete && !r.Close
	if config.JSON, err = isJSON(in, r.Format, r.name); err != nil {
		return nil, err
	}
	var schema *client.Schema
	if r.seal, schema, err = r.newSealer(w.Schema()); err != nil {
		return nil, err
	}
	if err := r.seal.marks(&config.Resume); err != nil {
		return nil, err
	}
	src, err := OpenFile(in, schema, config)
	if err != nil {
		return nil, err
	}
	notes := src.Notes()
	if config.Unplaced != nil && src.In() == 0 {
		notes = append(notes, fmt.Sprintf("producer %s has also sent rows that came from no file",
			r.Writer.Writer))
	}
	if len(notes) > 0 && !r.told {
		fmt.Fprintf(r.Out, "%s: %s\n", r.name, strings.Join(notes, ", "))
	}
	r.told = true
	return src, nil
}

// isJSON finds out whether a file has lines of JSON. What is no text says so itself.
func isJSON(in io.ReaderAt, format, name string) (bool, error) {
	kind, err := kindOf(in)
	switch {
	case err != nil:
		return false, err
	case kind == fileText && format == "" && name == Stdin:
		return false, nil
	case kind == fileText:
		return Format(format, name)
	case format != "" && format != string(kind):
		return false, fmt.Errorf("--format %s does not fit: the file is %s", format, kind)
	}
	return false, nil
}
