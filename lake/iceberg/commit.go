package iceberg

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
)

// Commit describes a new version of a table.
type Commit struct {
	ID, Millis int64 // of the new current snapshot; neither may decrease
	Stem       string
	Schema     Schema  // if it differs from the table's, the earlier snapshots expire
	Purge      bool    // they expire in any case
	Previous   []Entry // of the current snapshot
	// Intermediate has the snapshots between the current one and the new one. Incremental scans read
	// only snapshots that delete no file, so new rows need one apart from all other changes.
	Intermediate []Step
	Final        Step
	Properties   map[string]string
	Keep         int // how many commits keep their snapshots, including this one
}

// Step is the content of a snapshot.
type Step struct {
	Files    []DataFile
	SameRows bool // as the snapshot before it, so that changelog scans can skip it
}

// Commit atomically creates the next version. After an error, t must be loaded again.
func (t *Table) Commit(ctx context.Context, c Commit) (err error) {
	parent, entries := Snapshot{}, c.Previous
	if t.Version > 0 {
		parent = *t.Current()
	}
	if !t.HasSchema(c.Schema) {
		t.setSchema(c.Schema)
		c.Purge = true
	}
	if c.Purge {
		t.Snapshots, entries, c.Intermediate = nil, nil, nil
	}
	add := func(id int64, stem string, step Step) error {
		s := Snapshot{
			ID: id, Parent: parent.ID, Sequence: parent.Sequence + 1, Millis: c.Millis,
			ManifestList: t.Location + "/metadata/" + stem + listSuffix, SchemaID: t.schemaID,
		}
		entries = s.entries(entries, step.Files)
		s.Summary = Summary(entries, step.SameRows, c.Properties)
		t.Snapshots, parent = append(t.Snapshots, s), s
		return t.writeManifests(ctx, &s, entries)
	}
	for i, step := range c.Intermediate {
		if err := add(int64(i+1)*intermediateIDs+c.ID, t.NewStem(), step); err != nil {
			return err
		}
	}
	if err := add(c.ID, c.Stem, c.Final); err != nil {
		return err
	}
	t.Version++
	t.expire(c.Keep)
	if err := t.Store.Create(ctx, t.MetadataFile(), t.encode()); errors.Is(err, fs.ErrExist) {
		return ErrConflict
	} else if err != nil {
		return err
	}
	// Create also succeeds if another process has written this version and swept it since.
	if newest, err := newestVersion(ctx, t.Store); err != nil {
		return err
	} else if newest != t.Version {
		return ErrConflict
	}
	return t.WriteHint(ctx)
}

// DetectsConflicts reports whether the store refuses to create the current version a second time,
// on which ErrConflict depends.
func (t *Table) DetectsConflicts(ctx context.Context) (bool, error) {
	err := t.Store.Create(ctx, t.MetadataFile(), t.encode())
	if errors.Is(err, fs.ErrExist) {
		return true, nil
	}
	return false, err
}

func (t *Table) setSchema(s Schema) {
	if t.Version > 0 {
		t.schemaID++
	}
	t.schema = s.json(t.schemaID)
	for _, f := range s {
		t.lastColumnID = max(t.lastColumnID, f.ID, f.ElementID)
	}
}

// expire removes all snapshots before the final one of the keep-th newest commit.
func (t *Table) expire(keep int) {
	for i, s := range slices.Backward(t.Snapshots) {
		if !s.Intermediate() {
			if keep--; keep == 0 {
				t.Snapshots = t.Snapshots[i:]
				break
			}
		}
	}
	t.Snapshots[0].Parent = 0
}

// entries returns the manifest of s, given that of its parent and the files that s has.
func (s *Snapshot) entries(parent []Entry, files []DataFile) (entries []Entry) {
	unmatched := map[string]Entry{}
	for _, e := range parent {
		if e.Live() {
			unmatched[e.File.Path] = e
		}
	}
	for _, f := range files {
		e, existing := unmatched[f.Path]
		if e.Status = statusExisting; !existing {
			e = Entry{statusAdded, s.ID, s.Sequence, s.Sequence, f}
		}
		entries = append(entries, e)
		delete(unmatched, f.Path)
	}
	for _, e := range parent {
		if _, deleted := unmatched[e.File.Path]; deleted {
			e.Status, e.Snapshot = statusDeleted, s.ID
			entries = append(entries, e)
		}
	}
	return entries
}

func (t *Table) writeManifests(ctx context.Context, s *Snapshot, entries []Entry) error {
	base, manifest := "metadata/"+s.Stem(), t.encodeManifest(entries)
	if err := t.Put(ctx, base+".avro", manifest); err != nil {
		return err
	}
	return t.Put(ctx, base+listSuffix,
		encodeManifestList(s, t.Location+"/"+base+".avro", len(manifest), entries))
}

// Summary returns the summary of a snapshot with the given entries and further properties.
func Summary(entries []Entry, sameRows bool, properties map[string]string) map[string]string {
	counts := map[string]int64{
		"total-data-files": 0, "total-records": 0, "total-files-size": 0,
		"total-delete-files": 0, "total-position-deletes": 0, "total-equality-deletes": 0,
		"added-data-files": 0, "added-records": 0,
	}
	summary := map[string]string{"operation": "append"}
	for _, e := range entries {
		if !e.Live() {
			counts["deleted-data-files"]++
			counts["deleted-records"] += e.File.Rows
			if summary["operation"] = "overwrite"; sameRows {
				summary["operation"] = "replace"
			}
			continue
		}
		counts["total-data-files"]++
		counts["total-records"] += e.File.Rows
		counts["total-files-size"] += e.File.Bytes
		if e.Status == statusAdded {
			counts["added-data-files"]++
			counts["added-records"] += e.File.Rows
		}
	}
	for key, n := range counts {
		summary[key] = fmt.Sprint(n)
	}
	maps.Copy(summary, properties)
	return summary
}

// Summarises reports whether the summary of s fits its entries and has the properties.
func (s *Snapshot) Summarises(entries []Entry, properties map[string]string) bool {
	want := Summary(entries, s.Summary["operation"] == "replace", properties)
	if s.Summary["operation"] == "overwrite" { // release 0.2.0 did not list the deleted files
		want["operation"] = "overwrite"
	}
	return maps.Equal(s.Summary, want)
}
