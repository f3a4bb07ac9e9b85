package replicated

// Under legacy.FreeLookups, a block counts each leaf that it has not read recently. Writes pay for
// their pages separately; see legacyChargePages.
const (
	// FreeLeaves is the number of leaves that a block reads without charge.
	FreeLeaves = 100_000
	// LeafBytes is charged for each further leaf.
	LeafBytes = 8 << 10
	// recentLeaves is the number of leaves after which all are counted anew.
	recentLeaves = 8192
)

func (m *PageMeter) legacyCountLeaf() {
	if m.leaves++; m.leaves%recentLeaves == 0 {
		clear(m.paths)
	}
	if m.leaves > FreeLeaves {
		(*m.budget).Charge(0, LeafBytes)
	}
}

// legacyChargePages charges a write for its pages, whether or not they have been read.
func (o *Overlay) legacyChargePages(key []byte) {
	if o.legacyPaths == nil {
		o.legacyPaths = o.pages.tree.NewPathSet()
		o.legacyPaths.PinTo(o.pages.meter.pins)
	}
	if l := o.lookedUp(key); l != nil {
		o.charge(0, o.legacyPaths.AddKnown(l))
	} else {
		o.charge(0, o.legacyPaths.Add(key))
	}
}
