package ledger

import (
	"slices"

	"weir/ledger/layout"
)

// Hold keeps the pages of the newest version and of Packed, and those of later ones, in the store
// until release is called. It can wait for a checkpoint job, so the writer must not call it.
func (l *Ledger) Hold() (release func()) {
	height := l.Durable()
	if p := l.Packed(); p != nil {
		height = min(height, p.Height)
	}
	l.pins.add(height, 1)
	return func() { l.pins.add(height, -1) }
}

// Fork returns a ledger that continues from a version of l. Its blocks stay in memory, are
// invisible to l, and must not be checkpoints. The caller must Hold l for as long as it uses the
// fork.
func (l *Ledger) Fork(v *Version) *Ledger {
	base := *v
	base.contents = slices.Clone(v.contents)
	for i := range base.contents {
		if c := &base.contents[i]; c.Log != nil {
			c.Log = c.Log.Fork()
		}
	}
	// The fork can create a log under a name that l will use for another.
	fork := &Ledger{kv: l.kv, opts: Options{Versions: 1}, cache: l.cache, logs: layout.NewLogCache()}
	fork.durable.Store(&durable{version: newVersion()})
	fork.recent.Store(new([]*layout.Changes))
	fork.publish(&base, 0)
	return fork
}
