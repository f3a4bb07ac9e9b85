package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/fileio"
)

const (
	// pollInterval is the pause between looks at the files. Its rows go into one batch.
	pollInterval = 500 * time.Millisecond
	// drainTimeout is how long batches in flight may take after the load is cancelled.
	drainTimeout = 10 * time.Second
	// reportInterval is the minimum interval between progress messages.
	reportInterval = 10 * time.Second
)

// Follow loads files, rows that are appended to them, and new files that match a pattern, until ctx
// is done. It then waits for the batches in flight, so that the next load resumes after them. A
// line is loaded once it is terminated, since a writer may pause within it; see Job.Complete. After
// a log rotation the old file is finished first; see package fileio.
func (j Job) Follow(ctx context.Context, patterns []string) (_ *Result, err error) {
	f := &follower{run: run{Job: j}, patterns: patterns, unloaded: map[string]os.FileInfo{}}
	f.res = Result{Relation: j.Writer.Relation, Writer: j.Writer.Writer}
	if f.badRows, err = openBadFile(trimCompressedExt(patterns[0])); err != nil {
		return nil, err
	}
	defer f.badRows.close()
	return f.retry(func() error { return f.attempt(ctx) })
}

// follower loads several files through one writer.
type follower struct {
	run
	patterns     []string
	reportedAt   time.Time // time of the last progress message
	reportedRows uint64    // row count in that message

	w       *lane
	config  FileConfig
	badRows *badFile
	open    []*followedFile
	// unloaded has the rotated files that match none of config.Positions, by name, so that an idle
	// poll does not read them again.
	unloaded map[string]os.FileInfo
}

// followedFile is a file that has been read to its current end.
type followedFile struct {
	in     *input
	info   os.FileInfo // as of the last read
	src    *File       // nil if not opened yet, or if the format cannot grow
	loader *loader
	ended  bool // it has been rotated, or has not changed for a while
	retry  bool // opening failed while it was being written; retry later
}

func (f *follower) attempt(ctx context.Context) (err error) {
	writing, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	cfg := f.Writer
	cfg.Acknowledged = func(a *api.Receipt, rows int) {
		f.res.Height = max(f.res.Height, a.Height)
		f.res.Rows += uint64(rows)
		f.res.Add(a)
	}
	if f.w, err = openLane(writing, f.Client, cfg); err != nil {
		return err
	}
	defer f.w.close()
	defer f.close()
	if f.config, err = f.run.config(f.w.Writer, f.badRows.add); err != nil {
		return err
	}
	for {
		err := f.loadAll(ctx)
		if err != nil && ctx.Err() == nil {
			return err
		}
		if ctx.Err() != nil {
			defer time.AfterFunc(drainTimeout, stop).Stop()
			f.res.Aside, f.res.BadFile = len(f.badRows.entries), f.badRows.path
			return f.w.Flush()
		}
		if err := f.w.Flush(); err != nil {
			return err
		}
		f.reportProgress()
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
	}
}

// reportProgress periodically prints the number of committed rows.
func (f *follower) reportProgress() {
	if now := time.Now(); f.res.Rows > f.reportedRows && now.Sub(f.reportedAt) >= reportInterval {
		fmt.Fprintf(f.Out, "rows committed by block %d: %d\n", f.res.Height, f.res.Rows)
		f.reportedAt, f.reportedRows = now, f.res.Rows
	}
}

func (f *follower) close() {
	for _, o := range f.open {
		_ = o.in.Close() // read-only
	}
	f.open = nil
	clear(f.unloaded)
}

// loadAll loads the new rows of all files, oldest file first.
func (f *follower) loadAll(ctx context.Context) error {
	for _, pattern := range f.patterns {
		list, isLog, err := f.list(pattern)
		if err != nil {
			return err
		}
		for i, file := range list {
			rotated := isLog && slices.ContainsFunc(list[i+1:], func(t fileio.File) bool {
				return t.Info.Size() > 0
			})
			if err := f.load(ctx, file, rotated); err != nil {
				return fmt.Errorf("%s: %w", file.Name, err)
			}
		}
	}
	f.config.New = true // from now on, a file that differs is a new file, not a modified one
	return nil
}

// list returns the files that match a pattern, oldest first. For a plain file name, it returns the
// file preceded by its rotated predecessors, back to the newest one that has committed rows, and
// sets isLog.
func (f *follower) list(pattern string) (list []fileio.File, isLog bool, err error) {
	names, err := fileio.Expand(pattern)
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", pattern, err)
	}
	if len(names) == 1 && names[0] == pattern {
		if f.Format == "" { // rotation suffixes such as .1 hide the format
			f.Format = strings.TrimPrefix(filepath.Ext(pattern), ".")
		}
		all := fileio.Rotations(pattern)
		log := all[len(all)-1]
		if log.Info == nil && f.reportedAt.IsZero() && len(f.open) == 0 {
			_, err := os.Stat(pattern)
			return nil, true, err
		}
		from := len(all) - 1
		for i := from - 1; i >= 0; i-- {
			if !fileio.Copied(all[i], log) && f.wasLoaded(all[i]) {
				from = i
				break
			}
		}
		return slices.DeleteFunc(all[from:], func(t fileio.File) bool {
			return t.Info == nil || fileio.Copied(t, log)
		}), true, nil
	}
	for _, name := range names {
		if badFileName.MatchString(name) {
			continue
		}
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			list = append(list, fileio.File{Name: name, Info: info})
		}
	}
	slices.SortStableFunc(list, func(a, b fileio.File) int {
		return cmp.Or(a.Info.ModTime().Compare(b.Info.ModTime()), cmp.Compare(a.Name, b.Name))
	})
	return list, false, nil
}

// wasLoaded reports whether some rows of a file have been loaded.
func (f *follower) wasLoaded(file fileio.File) bool {
	if slices.ContainsFunc(f.open,
		func(o *followedFile) bool { return os.SameFile(o.info, file.Info) }) {
		return true
	}
	if info := f.unloaded[file.Name]; os.SameFile(info, file.Info) && isUnchanged(info, file.Info) {
		return false
	}
	in, err := os.Open(file.Name)
	if err != nil {
		return false
	}
	defer in.Close()
	config := f.config
	if config.JSON, err = isJSON(in, f.Format, file.Name); err != nil {
		return false
	}
	schema := f.w.Schema()
	if f.seal != nil {
		_, schema, err = f.newSealer(schema)
	}
	if err != nil {
		return false
	}
	loaded := wasLoaded(in, schema, config)
	if !loaded {
		f.unloaded[file.Name] = file.Info
	}
	return loaded
}

func isUnchanged(before, now os.FileInfo) bool {
	return before.Size() == now.Size() && before.ModTime().Equal(now.ModTime())
}

// load loads the new rows of a file. rotated is set if its writer has moved on to a newer one.
func (f *follower) load(ctx context.Context, file fileio.File, rotated bool) error {
	at := slices.IndexFunc(f.open,
		func(o *followedFile) bool { return os.SameFile(o.info, file.Info) })
	if at >= 0 {
		o := f.open[at]
		ended := rotated || time.Since(file.Info.ModTime()) > quietPeriod
		same := isUnchanged(o.info, file.Info)
		switch {
		case same && (o.ended || !ended || o.src == nil && !o.retry):
			return nil
		case o.src != nil && file.Info.Size() >= o.info.Size():
			o.info, o.ended = file.Info, ended
			if err := f.more(ctx, o, rotated); !errors.Is(err, errReplaced) {
				return err
			}
		}
		_ = o.in.Close() // truncated or rewritten: reopen it and match it by its text
		f.open = slices.Delete(f.open, at, at+1)
	}
	in, err := open(ctx, file.Name, nil)
	if errors.Is(err, os.ErrNotExist) {
		return nil // removed in the meantime
	}
	if err != nil {
		return err
	}
	o := &followedFile{in: in, info: file.Info}
	f.name, f.run.notesPrinted = file.Name, false
	config := f.config
	json, _ := isJSON(in, f.Format, file.Name) // run.open reports the error
	config.Follow = canGrow(in, json)
	f.open = append(f.open, o)
	src, err := f.run.open(ctx, f.w.Writer, in, config)
	switch fresh := time.Since(file.Info.ModTime()) < quietPeriod; {
	case errors.Is(err, errEmpty) || err != nil && !config.Follow && fresh:
		o.retry = !errors.Is(err, errEmpty)
		return nil // it is still being written
	case err != nil:
		return err
	}
	if o.loader, err = newLoader(src, f.w, f.Batch, f.sealer(ctx, f.w.Writer)); err != nil {
		return err
	}
	if config.Follow {
		o.src = src
	}
	return f.send(ctx, o)
}

// more loads the rows that have been appended since the last read.
func (f *follower) more(ctx context.Context, o *followedFile, rotated bool) error {
	complete := rotated || o.ended && f.Complete
	if o.ended && !complete && endsWithinLine(o.in, o.info.Size()) {
		fmt.Fprintf(f.Out, "%s: the last line is not loaded, because it has no line end and may be "+
			"incomplete: if it is complete, use --finished\n", o.info.Name())
	}
	o.src.More(complete)
	return f.send(ctx, o)
}

// send loads the rows up to the current end of the file, and records the resulting position for
// files that are opened later.
func (f *follower) send(ctx context.Context, o *followedFile) error {
	n, err := o.loader.Run(ctx)
	if p := o.loader.Position(); n > 0 {
		f.config.Positions = append(slices.DeleteFunc(f.config.Positions, func(q client.Position) bool {
			return q.Source == p.Source
		}), p)
		f.config.Untracked = nil
		clear(f.unloaded)
	}
	return err
}
