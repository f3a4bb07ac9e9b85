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
	// gathered is how long rows wait for others that go with them.
	gathered = 500 * time.Millisecond
	// ending is how long rows that are under way may take once the load is ended.
	ending = 10 * time.Second
	// toldEach is how often a line says how many rows came.
	toldEach = 10 * time.Second
)

// Follow loads files and whatever is written to them, and new files that fit a pattern, until ctx
// ends: then what is under way comes in, and the next load goes on behind it. A line counts once it
// has ended. Where a program turns to a new file, the old one comes first; see package tail.
func (j Job) Follow(ctx context.Context, patterns []string) (*Result, error) {
	f := &follower{run: run{Job: j}, patterns: patterns, watch: fileio.NewWatcher(), start: time.Now()}
	f.res = Result{Relation: j.Writer.Relation, Writer: j.Writer.Writer}
	defer f.watch.Close()
	for left := Attempts; ; left-- {
		before := f.res.Rows
		err := f.attempt(ctx)
		f.res.Seconds = time.Since(f.start).Seconds()
		switch {
		case !client.Moved(err):
			return &f.res, err
		case left == 0:
			return &f.res, taken(j.Writer.Writer, err)
		case f.res.Rows > before:
			left = Attempts
		}
	}
}

// follower loads several files through one writer.
type follower struct {
	run
	patterns []string
	watch    *fileio.Watcher
	start    time.Time
	told     time.Time // when a line said how many rows came
	rows     uint64    // of which it spoke

	w      *client.Writer
	config FileConfig
	aside  *badFile
	open   []*followed
}

// followed is a file that has been read to its end, for now.
type followed struct {
	in     *input
	info   os.FileInfo // as it was when it was read
	src    *File       // nil: not yet, or it is no text that grows
	loader *loader
	ended  bool // its last line counts without a line end
	again  bool // it could not be read while it was written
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
	if f.w, err = f.Client.NewWriter(writing, cfg); err != nil {
		return err
	}
	defer f.w.Close()
	defer f.close()
	f.aside = &badFile{name: unpacked(f.patterns[0])}
	defer f.aside.close()
	counted := false
	if f.config, counted, err = f.run.config(f.w, f.aside.add); err != nil {
		return err
	}
	if counted {
		return errors.New("the network runs protocol version 1: --follow requires version 2")
	}
	for {
		err := f.round(ctx)
		if client.Moved(err) {
			return errors.Join(err, f.aside.discard())
		}
		if err != nil && ctx.Err() == nil {
			return err
		}
		if ctx.Err() != nil {
			defer time.AfterFunc(ending, stop).Stop()
			f.res.Aside, f.res.BadFile = f.aside.rows, f.aside.path
			return f.w.Flush()
		}
		if err := f.w.Flush(); err != nil {
			return err
		}
		f.tell()
		f.wait(ctx)
	}
}

// wait returns when there may be more to read.
func (f *follower) wait(ctx context.Context) {
	for _, o := range f.open { // a last line without a line end counts after a while
		if o.src != nil && !o.ended || o.again {
			var stop context.CancelFunc
			ctx, stop = context.WithDeadline(ctx, o.info.ModTime().Add(writtenFor+time.Second))
			defer stop()
		}
	}
	if f.watch.Wait(ctx) == nil {
		select {
		case <-time.After(gathered):
		case <-ctx.Done():
		}
	}
}

// tell says now and then how many rows came.
func (f *follower) tell() {
	if now := time.Now(); f.res.Rows > f.rows && now.Sub(f.told) >= toldEach {
		fmt.Fprintf(f.Out, "rows committed by block %d: %d\n", f.res.Height, f.res.Rows)
		f.told, f.rows = now, f.res.Rows
	}
}

func (f *follower) close() {
	for _, o := range f.open {
		_ = o.in.Close() // it was only read
	}
	f.open = nil
}

// round loads what files have that they had not before, the oldest file first.
func (f *follower) round(ctx context.Context) error {
	for _, pattern := range f.patterns {
		list, err := f.list(pattern)
		if err != nil {
			return err
		}
		for i, file := range list {
			last := !slices.ContainsFunc(list[i+1:], func(t fileio.File) bool { return t.Info.Size() > 0 })
			if err := f.load(ctx, file, last); err != nil {
				return fmt.Errorf("%s: %w", file.Name, err)
			}
		}
	}
	f.config.New = true // what comes from here on is no changed file, but another one
	return nil
}

// list returns the files of a pattern, the oldest first, or a file with those that it was before,
// as far as one of them is in.
func (f *follower) list(pattern string) ([]fileio.File, error) {
	names, err := fileio.Expand(pattern)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", pattern, err)
	}
	f.watch.Add(fileio.Folder(pattern))
	if len(names) == 1 && names[0] == pattern {
		if f.Format == "" { // endings such as .1 say nothing
			f.Format = strings.TrimPrefix(filepath.Ext(pattern), ".")
		}
		all := fileio.Turns(pattern)
		log := all[len(all)-1]
		if log.Info == nil && f.told.IsZero() && len(f.open) == 0 {
			_, err := os.Stat(pattern)
			return nil, err
		}
		from := len(all) - 1
		for i := from - 1; i >= 0; i-- {
			if !fileio.Copied(all[i], log) && f.known(all[i]) {
				from = i
				break
			}
		}
		return slices.DeleteFunc(all[from:], func(t fileio.File) bool {
			return t.Info == nil || fileio.Copied(t, log)
		}), nil
	}
	var list []fileio.File
	for _, name := range names {
		if aside.MatchString(name) {
			continue
		}
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			list = append(list, fileio.File{Name: name, Info: info})
		}
	}
	slices.SortStableFunc(list, func(a, b fileio.File) int {
		return cmp.Or(a.Info.ModTime().Compare(b.Info.ModTime()), cmp.Compare(a.Name, b.Name))
	})
	return list, nil
}

// known reports whether rows of a file are in.
func (f *follower) known(file fileio.File) bool {
	if slices.ContainsFunc(f.open, func(o *followed) bool { return os.SameFile(o.info, file.Info) }) {
		return true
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
	return err == nil && known(in, schema, config)
}

// load loads what a file has that it had not before. Nothing follows the last one yet.
func (f *follower) load(ctx context.Context, file fileio.File, last bool) error {
	at := slices.IndexFunc(f.open, func(o *followed) bool { return os.SameFile(o.info, file.Info) })
	if at >= 0 {
		o := f.open[at]
		ended := !last || time.Since(file.Info.ModTime()) > writtenFor
		same := o.info.Size() == file.Info.Size() && o.info.ModTime().Equal(file.Info.ModTime())
		switch {
		case same && (o.ended || !ended || o.src == nil && !o.again):
			return nil
		case o.src != nil && file.Info.Size() >= o.info.Size():
			o.info, o.ended = file.Info, ended
			if err := f.more(ctx, o); !errors.Is(err, errReplaced) {
				return err
			}
		}
		_ = o.in.Close() // emptied, or written anew: it is known by its text from here on
		f.open = slices.Delete(f.open, at, at+1)
	}
	in, err := open(ctx, file.Name, nil)
	if errors.Is(err, os.ErrNotExist) {
		return nil // gone meanwhile
	}
	if err != nil {
		return err
	}
	f.watch.Add(file.Name)
	o := &followed{in: in, info: file.Info}
	f.name, f.run.told = file.Name, false
	config := f.config
	config.Follow = grows(in)
	f.open = append(f.open, o)
	src, err := f.run.open(f.w, in, config)
	switch fresh := time.Since(file.Info.ModTime()) < writtenFor; {
	case errors.Is(err, errEmpty) || err != nil && !config.Follow && fresh:
		o.again = !errors.Is(err, errEmpty)
		return nil // it is still being written
	case err != nil:
		return err
	}
	if o.loader, err = newLoader(src, f.w, f.Batch, f.sealer(ctx, f.w)); err != nil {
		return err
	}
	if config.Follow {
		o.src = src
	}
	return f.send(ctx, o)
}

// more loads the rows behind those that were there.
func (f *follower) more(ctx context.Context, o *followed) error {
	o.src.More(o.ended)
	return f.send(ctx, o)
}

// send loads the rows up to the present end, and keeps the place behind them for files that are
// opened later.
func (f *follower) send(ctx context.Context, o *followed) error {
	n, err := o.loader.Run(ctx)
	if p := o.loader.Position(); n > 0 {
		f.config.Places = append(slices.DeleteFunc(f.config.Places, func(q client.Position) bool {
			return q.Source == p.Source
		}), p)
		f.config.Unplaced = nil
	}
	return err
}
