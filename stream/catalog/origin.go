package catalog

import "strconv"

// OptionOrigin is the Origin of a table, in decimal, if that is not its storage id.
const OptionOrigin = "weir.origin"

// Origin identifies the rows of a relation for producers that resume: it changes when the rows are
// replaced, as by TRUNCATE, but not when ALTER TABLE or a job moves them to new storage.
func (r *Relation) Origin() uint64 {
	if id, err := strconv.ParseUint(r.Options.Get(OptionOrigin), 10, 64); err == nil {
		return id
	}
	return r.StorageID()
}

// MoveRows gives r, a definition under construction, new storage that continues its rows.
func (r *Relation) MoveRows(storage uint64) {
	r.Options, r.Storage = r.Options.With(OptionOrigin, strconv.FormatUint(r.Origin(), 10)), storage
}

// ReplaceRows gives r, a definition under construction, new storage with unrelated rows.
func (r *Relation) ReplaceRows(storage uint64) {
	r.Options, r.Storage = r.Options.With(OptionOrigin, ""), storage
}
