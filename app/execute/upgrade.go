package execute

import (
	"fmt"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/ledger"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// Next returns the protocol version after the current one, and whether it begins with the next
// block.
//
// It is called after Finish. Headers are checked against the state of the previous block, so
// consensus must learn of an upgrade at height H with block H-1.
func (b *blockMaintenance) Next() (version uint32, upgrades bool) {
	next := b.x.Rules.Version() + 1
	return next, b.beginsAt(next) == b.height+1
}

// NextVersion returns the protocol version of the block after the last committed one.
func NextVersion(x *replicated.State, led *ledger.Ledger, height int64) uint32 {
	b := Begin(x, led, members.Head{Height: height}, nil)
	defer b.ledger.Discard()
	if next, upgrades := b.Next(); upgrades {
		return next
	}
	return x.Rules.Version()
}

// Upgrade switches to the next protocol version if that begins with this block. It stores the
// parameters in the new format and creates what the previous version lacked. The block ends with a
// checkpoint, so that an older state is never opened under newer rules.
//
// An error is local to this node: it does not support the version or its draft, and must not
// execute the block.
func (b *blockMaintenance) Upgrade() error {
	next := b.x.Rules.Version() + 1
	if b.beginsAt(next) != b.height {
		return nil
	}
	draft := uint32(0)
	if b.x.Rules.Supports(feature.Members) {
		draft = b.s.Members().PlannedDraft(next)
	}
	if err := protocol.Known(next, draft); err != nil {
		return fmt.Errorf("block %d: %w", b.height, err)
	}
	auth.SetProtocol(b.auth, next, b.x.Params)
	b.x.Rules = protocol.For(next).In(b.x.Rules.Database())
	b.ledger.SetShape(replicated.TreeShape(b.x.Rules))
	if b.gains(feature.NameKeys) {
		b.s.Names().AddAll(b.x.Catalog)
	}
	if b.MakeSystemTables() && b.gains(feature.Members) {
		b.changeMembers((*members.State).Migrate)
		b.syncOrgSchemas()
	}
	if b.gains(feature.ListedLegacyKeys) {
		b.changeMembers((*members.State).ListLegacyKeys)
	}
	if bug := legacy.EverybodyCallsDefiners; b.proposed.Has(bug) && !b.x.Rules.Has(bug) {
		for _, f := range sysunits.PublicDefiners(b.auth, b.x.Catalog) {
			auth.SetCallers(b.auth, f.ID, auth.OwnOrganisation)
		}
	}
	if b.proposed.Has(legacy.NewObjectsArePublic) && !b.x.Rules.Has(legacy.NewObjectsArePublic) {
		b.closePublicObjects()
	}
	if bug := legacy.FailedRowsOnlyWarn; b.proposed.Has(bug) && !b.x.Rules.Has(bug) {
		b.keepFailedViewsReadable()
	}
	if bug := legacy.DependentsStopScripts; b.proposed.Has(bug) && !b.x.Rules.Has(bug) {
		b.unlinkJointTables()
	}
	if bug := legacy.LateRowsEnterClosedResults; b.proposed.Has(bug) && !b.x.Rules.Has(bug) {
		return b.noteEarlierLateChanges()
	}
	return nil
}

// keepFailedViewsReadable stores the former default on the views that have failed rows.
func (b *blockMaintenance) keepFailedViewsReadable() {
	b.x.Catalog = b.x.Catalog.Clone()
	for _, def := range sysunits.KeepsWarning(b.x.Catalog, func(id uint32) uint64 {
		return b.x.Status[id].ErrorCount
	}) {
		next := *def
		next.Options = def.Options.With(catalog.OptionOnError, catalog.OnErrorKept)
		b.x.Catalog.Replace(&next)
		b.Redefine(&next)
	}
}

// closePublicObjects makes the objects private whose owners have not named their readers.
func (b *blockMaintenance) closePublicObjects() {
	for _, c := range sysunits.NewCloser(b.x.Catalog, b.auth).Plan() {
		if auth.MakePrivate(b.auth, c.ID); c.Members {
			auth.ShareWithMembers(b.auth, c.ID)
		}
		right := auth.Select
		if b.x.Catalog.FunctionByID(c.ID) != nil {
			right = auth.Execute
		}
		for _, role := range c.Grantees {
			// The only possible rejection is for an owner that no longer exists, and so needs nothing.
			_, _ = auth.AddGrant(b.auth, c.ID, role, right, nil, b.x.TxLimits())
		}
	}
	b.x.Catalog = b.x.Catalog.Clone() // as after a REVOKE, which invalidates cached plans
}

// upgraded reports whether this is the first block of a protocol version.
func (b *blockMaintenance) upgraded() bool { return b.x.Rules != b.proposed }

// gains reports whether this is the first block with a feature.
func (b *blockMaintenance) gains(f feature.Since) bool {
	return b.x.Rules.Supports(f) && !b.proposed.Supports(f)
}

// beginsAt returns the height at which a protocol version is scheduled to begin, or 0.
func (b *blockMaintenance) beginsAt(version uint32) int64 {
	if b.x.Rules.Supports(feature.Members) {
		return b.s.Members().Planned(version)
	}
	return b.s.Members().LegacyUpgradeHeight(version)
}
