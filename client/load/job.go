package load

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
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
	// Follow does so only once the file has stopped changing.
	Complete  bool
	File      FileConfig
	Format    string    // csv, ndjson or json, for text files; empty to use the extension
	SkipBad   bool      // write bad rows to FILE.bad.csv
	In        io.Reader // standard input
	Progress  *Progress // shared by all files; nil for one per file
	Out       io.Writer
	Seal      []Seal   // columns to seal
	Key       []string // primary key for Statement; empty to create a stream
	Watermark string   // for Statement: a column and its delay, as in at=5 minutes; empty for none
	Home      string   // home directory with the sealing keys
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
	firstLine    int // where the first attempt that committed rows began; 0 if there was none

	isolating bool // the network has rejected a batch because of a row; see runIsolating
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
	badRows, err := r.badRows()
	if err != nil {
		return nil, err
	}
	defer badRows.close()
	return r.retry(func() error { return r.attempt(ctx, in, badRows) })
}

// retry repeats an attempt after a conflict on the lane, and once to isolate a rejected row.
func (r *run) retry(attempt func() error) (*Result, error) {
	start := time.Now()
	for left := Attempts; ; left-- {
		before := r.res.Rows
		err := attempt()
		r.res.Seconds = time.Since(start).Seconds()
		switch {
		case !r.isolating && client.IsRowError(err):
			r.isolating = true
			left++
		case !isConflict(err):
			return &r.res, err
		case left == 0:
			return &r.res, fmt.Errorf("another program is sending rows as producer %s: run this command "+
				"again when it has ended, or choose another --writer (%w)", r.Writer.Writer, err)
		case r.res.Rows > before:
			left = Attempts
		}
	}
}

func (r *run) attempt(ctx context.Context, in *input, badRows *badFile) error {
	cfg := r.Writer
	cfg.Acknowledged = func(a *api.Receipt, rows int) {
		r.res.Height = max(r.res.Height, a.Height)
		r.res.Rows += uint64(rows)
		r.res.Add(a)
		r.Progress.add(rows)
	}
	cfg.Committed = func(p client.Position) { r.Progress.reached(p.Next) }
	w, err := openLane(ctx, r.Client, cfg)
	if err != nil {
		return err
	}
	defer w.close()
	config, err := r.config(w.Writer, badRows.add)
	if err != nil {
		return err
	}
	if !r.Writer.Replace {
		config.trackedKeys = maxKeys
	}
	src, err := r.open(ctx, w.Writer, in, config)
	if err != nil {
		return err
	}
	r.Progress.open(in, src)
	committed := r.res.Rows
	r.res.Skipped = src.CommittedRows() - min(src.CommittedRows(), committed)
	err = r.write(ctx, w, src)
	if r.res.Rows > committed && r.firstLine == 0 {
		r.firstLine = src.firstLine
	}
	if err != nil {
		return err
	}
	r.Progress.done(in)
	err = badRows.finish(cmp.Or(r.firstLine, math.MaxInt))
	r.res.Aside, r.res.BadFile, r.res.Waits = len(badRows.entries), badRows.path, src.PendingLine()
	return err
}

// badRows returns the destination for the bad rows of the file.
func (r *run) badRows() (*badFile, error) {
	name := trimCompressedExt(r.name)
	if r.name == Stdin {
		name = "stdin.csv"
	}
	switch ext := strings.ToLower(filepath.Ext(name)); ext {
	case ".xlsx", ".xlsm", ".parquet":
		name = name[:len(name)-len(ext)] + ".csv"
	}
	return openBadFile(name)
}

func (r *run) write(ctx context.Context, w *lane, src *File) error {
	l, err := newLoader(src, w, r.Batch, r.sealer(ctx, w.Writer))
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

// config returns the configuration for reading the file.
func (r *run) config(w *client.Writer, badRows func(BadRow) error) (c FileConfig, err error) {
	c = r.File
	c.keepOrigins = r.isolating
	if r.SkipBad {
		c.OnBadRow = badRows
	}
	c.Positions, c.Untracked, err = w.Positions()
	return c, err
}

// open detects the format of the file and the position at which to resume.
func (r *run) open(
	ctx context.Context, w *client.Writer, in *input, config FileConfig,
) (*File, error) {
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
	if err := r.seal.keyMarks(ctx, &config.Resume); err != nil {
		return nil, err
	}
	config.defaults, config.sealed = r.defaults(schema), r.seal.indexes()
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

// isJSON reports whether a file is JSON. Binary formats are recognised by their contents.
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
