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

// Attempts is the number of consecutive retries without progress after which a load gives up
// because another client is writing to its lane.
const Attempts = 20

// Job specifies how files are loaded.
type Job struct {
	Client *client.Client
	Writer client.WriterConfig
	Batch  int  // maximum rows per batch; 0 means client.DefaultBatchRows
	Close  bool // close the producer after the file
	// Complete treats an unterminated last line as complete, even in a recently modified file.
	Complete bool
	File     FileConfig
	Format   string    // csv or ndjson, for text files; empty to use the extension
	SkipBad  bool      // write bad rows to FILE.bad.csv
	In       io.Reader // standard input
	Progress *Progress // shared by all files; nil for one per file
	Out      io.Writer
	Seal     []Seal   // columns to seal
	Key      []string // primary key for Statement; empty to create a stream
	Home     string   // home directory with the sealing keys
}

// Result summarises the load of a file.
type Result struct {
	Relation        string  `json:"relation"`
	Writer          string  `json:"writer"`
	Skipped         uint64  `json:"skipped"` // rows that were already committed
	Rows            uint64  `json:"rows"`    // rows sent and committed
	api.RowOutcomes         // the late and rejected rows among Rows
	Height          int64   `json:"height"` // block of the last acknowledged batch
	Seconds         float64 `json:"seconds"`
	Aside           int     `json:"aside"` // bad rows that were not sent
	// number of a last line held back as incomplete
	Waits   int    `json:"waits,omitempty"`
	BadFile string `json:"bad_file,omitempty"` // the file with the bad rows
}

// run is the state of the load of one file.
type run struct {
	Job
	name         string
	notesPrinted bool // the notes about the format have been printed
	seal         *sealer
	res          Result

	limit     int    // batch size while searching for a rejected row
	rejection string // why the table rejected the next row
}

// Run loads a file. Batches that an earlier load left in flight may still commit after this one has
// started, in which case it resumes after them.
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
	badRows := r.badRows()
	defer badRows.close()
	once := badRows.once()
	for left := Attempts; ; left-- {
		before := r.res.Rows
		err := r.attempt(ctx, in, badRows, once)
		r.res.Seconds = time.Since(start).Seconds()
		if r.narrow(err) {
			left++
			continue
		}
		if !client.IsLaneConflict(err) {
			return &r.res, err
		}
		if left == 0 {
			return &r.res, writerInUseError(r.Writer.Writer, err)
		}
		if r.res.Rows > before {
			left = Attempts
		}
	}
}

// narrowFactor is the factor by which batches shrink while searching for a rejected row.
const narrowFactor = 16

// narrow searches for the row that a table has rejected, and reports whether to retry. A table
// rejects an entire batch without identifying the row, so the load retries with smaller batches
// until the row is alone, and then treats it like any other bad row.
func (r *run) narrow(err error) bool {
	if !client.IsRowError(err) {
		return false
	}
	size := cmp.Or(r.limit, r.Batch, client.DefaultBatchRows)
	if r.limit = size / narrowFactor; size == 1 {
		r.rejection = client.Reason(err)
		return true
	}
	r.limit = max(1, r.limit)
	return true
}

// writerInUseError returns the error for a producer whose lane another client keeps writing to.
func writerInUseError(writer string, err error) error {
	return fmt.Errorf("another program is sending rows as producer %s: run this command again when "+
		"it has ended, or choose another --writer (%w)", writer, err)
}

func (r *run) attempt(
	ctx context.Context, in *input, badRows *badFile, once func(BadRow) error,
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
	if bad := (*BadRows)(nil); r.rejection != "" && errors.As(err, &bad) {
		return fmt.Errorf("%w; the rows before it are loaded", bad.Listed[0])
	}
	r.rejection = ""
	if err != nil {
		return err
	}
	r.Progress.open(in, src)
	committed := r.res.Rows
	skipped := func(rows uint64) { r.res.Skipped = rows - min(rows, committed) }
	if counted {
		err = r.byCount(ctx, w, src, skipped)
	} else {
		skipped(src.CommittedRows())
		err = r.write(ctx, w, src)
	}
	if err != nil {
		return err
	}
	r.Progress.done(in)
	r.res.Aside, r.res.BadFile, r.res.Waits = badRows.rows, badRows.path, src.PendingLine()
	return badRows.close()
}

// badRows returns the destination for the bad rows of the file.
func (r *run) badRows() *badFile {
	name := trimCompressedExt(r.name)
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

// byCount loads a file into a network that does not track positions. It skips as many rows as the
// producer has already sent.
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

// config returns the configuration for reading the file. counted is set if the network does not
// track positions.
func (r *run) config(
	w *client.Writer, badRows func(BadRow) error,
) (c FileConfig, counted bool, err error) {
	c = r.File
	c.Rejection = r.rejection
	if r.SkipBad {
		c.OnBadRow = badRows
	}
	c.Positions, c.Untracked, err = w.Positions()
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

// open detects the format of the file and the position at which to resume.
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
	if err := r.seal.keyMarks(&config.Resume); err != nil {
		return nil, err
	}
	src, err := OpenFile(in, schema, config)
	if err != nil {
		return nil, err
	}
	notes := src.Notes()
	if config.Untracked != nil && src.CommittedRows() == 0 {
		notes = append(notes, fmt.Sprintf("producer %s has also sent rows that came from no file",
			r.Writer.Writer))
	}
	if len(notes) > 0 && !r.notesPrinted {
		fmt.Fprintf(r.Out, "%s: %s\n", r.name, strings.Join(notes, ", "))
	}
	r.notesPrinted = true
	return src, nil
}

// isJSON reports whether a file is NDJSON. Binary formats are recognised by their contents.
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
		return false, fmt.Errorf("--format %s does not match: the file is %s", format, kind)
	}
	return false, nil
}
