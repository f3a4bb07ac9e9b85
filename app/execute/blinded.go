package execute

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/app/auth"
	"weir/app/blind"
	"weir/app/replicated"
	"weir/app/units"
	"weir/ledger"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/policy"
	"weir/stream/state"
	"weir/stream/value"
)

// The phases of the backfill of a blinded tree. Fences come last, so a group that has them is
// complete.
const (
	copyingRows = iota
	fencingRoles
	backfilled
	// These follow only while a policy compares the leading key column with current_subject(). In
	// both, a write adds the fences of its subjects.
	fencingSubjects
	subjectsFenced
)

// progressKey is the key under which a blinded tree stores the progress of its backfill.
const progressKey = "\x01"

// blindedTree is the blinded tree of a relation in the block in progress.
type blindedTree struct {
	b      *blockState
	def    *catalog.Relation
	unit   ledger.Unit
	secret blind.Secret

	phase   byte
	version uint32 // the schema version whose constant keys have fences
	next    []byte // the first key that the phase has not read
}

// blindedTree loads the tree of a relation. exists is false until the end of the block in which the
// relation gets a new secret or new storage.
func (b *blockState) blindedTree(def *catalog.Relation) (t *blindedTree, exists bool) {
	t = &blindedTree{b: b, def: def, unit: units.Blinded(def)}
	t.secret = replicated.SecretOf(b.ledger.Reader(units.System(units.KindSecrets)), def)
	entry := replicated.NewOverlay(b.ledger.Reader(t.unit)).Get([]byte(progressKey))
	if entry != nil {
		entry = entry[blind.TagSize:]
		t.phase, t.version, t.next = entry[0], binary.BigEndian.Uint32(entry[1:]), entry[5:]
	}
	return t, entry != nil
}

// incomplete reports whether the tree needs some of the backfill budget.
func (t *blindedTree) incomplete() bool {
	return t.phase != backfilled && t.phase != subjectsFenced || t.version != t.def.Version
}

// progress encodes the progress. The tag salts it, because next can be the key of a row.
func (t *blindedTree) progress() []byte {
	return slices.Concat(t.secret.Tag(nil), []byte{t.phase},
		binary.BigEndian.AppendUint32(nil, t.version), t.next)
}

// blindedWrite converts the net changes of a relation's rows into those of its blinded tree, if it
// has one. rows is the number of changes that the tree's backfill has reached, and of new fences.
func (b *blockState) blindedWrite(id uint32, net []state.Change) (w ledger.Write, rows int) {
	r := b.x.Relations[id]
	if r == nil || r.Def.Blinding() == 0 {
		return w, 0
	}
	t, exists := b.blindedTree(r.Def)
	if !exists {
		return w, 0
	}
	if t.phase == copyingRows {
		n, _ := slices.BinarySearchFunc(net, t.next, func(c state.Change, key []byte) int {
			return bytes.Compare(c.Key, key)
		})
		net = net[:n]
	}
	var fences []state.Change
	if t.phase >= fencingSubjects {
		fences = t.secret.SubjectFences(r.Def, net, b.ledger.Reader(t.unit))
	}
	if column, _ := r.Def.LeadingKey(); r.Def.Columns[column].Type.Kind == value.Text &&
		!b.x.Rules.Has(legacy.BlindedTreeKeepsSubjects) {
		fences = append(fences, t.vacatedFences(net)...)
	}
	w = ledger.Write{Unit: t.unit, Changes: blind.Merge(t.secret.Rows(r.Def, net), fences)}
	return w, len(net) + len(fences)
}

// vacatedFences removes the subjects whose last rows are deleted. A role or a constant of a policy
// can have the form of a subject, and keeps its fences.
func (t *blindedTree) vacatedFences(net []state.Change) []state.Change {
	var constants []value.Datum
	decoded := false
	return t.secret.VacatedFences(t.def, net, t.b.ledger.Reader(t.unit), func(group []byte) bool {
		if !decoded {
			constants, decoded = policy.ConstantKeys(t.def), true
		}
		name := blind.Subject(group)
		return t.b.auth.Get(slices.Concat(auth.RolePrefix(), []byte(name))) != nil ||
			slices.ContainsFunc(constants, func(d value.Datum) bool { return d.S == name })
	})
}

// maintainBlinded creates, drops and backfills blinded trees so that they match the catalog. It
// runs after the block's last write to rows.
func (b *blockMaintenance) maintainBlinded() {
	if !b.x.Rules.Supports(feature.Policies) {
		return
	}
	blinded := b.updateSecrets()
	if len(blinded) == 0 {
		return
	}
	roles := slices.DeleteFunc(b.auth.Net(), func(c state.Change) bool {
		return c.Value == nil || !bytes.HasPrefix(c.Key, auth.RolePrefix())
	})
	for _, def := range blinded {
		t, exists := b.blindedTree(def)
		before := t.progress()
		withheld := int64(0)
		if t.incomplete() && b.waits(def.ID) {
			withheld = max(0, b.fillLeft)
		}
		b.fillLeft -= withheld
		t.backfill(roles)
		b.fillLeft += withheld
		if now := t.progress(); !exists || !bytes.Equal(before, now) {
			b.apply(t.unit, []state.Change{{Key: []byte(progressKey), Value: now}})
		}
	}
}

// updateSecrets drops obsolete trees and secrets, writes the unit of secrets, and returns the
// blinded relations.
func (b *blockMaintenance) updateSecrets() (blinded []*catalog.Relation) {
	secrets := b.s.System(units.KindSecrets)
	for _, key := range secrets.Keys([]byte{units.Tag}) {
		r, def := blind.RecordOf(secrets.Get(key)), b.x.Catalog.ByID(binary.BigEndian.Uint32(key[1:]))
		gone := def == nil || def.Blinding() == 0
		if r.Tree.IsTree() && (gone || r.Tree != units.Blinded(def)) {
			b.ledger.Drop(r.Tree)
		}
		if gone {
			secrets.Set(key, nil)
			continue
		}
		r.Tree, blinded = units.Blinded(def), append(blinded, def)
		secrets.Set(key, r.Bytes())
	}
	b.apply(units.System(units.KindSecrets), secrets.Net())
	return blinded
}

// backfill advances within the block's backfill budget. roles are the entries of the roles that the
// block has created or changed.
func (t *blindedTree) backfill(roles []state.Change) {
	b := t.b
	if t.phase != copyingRows && len(roles) > 0 {
		if int64(len(roles))*fenceRows <= b.fillLeft {
			t.fenceRoles(roles)
		} else {
			t.phase, t.next = fencingRoles, nil
		}
	}
	for t.phase == copyingRows && b.fillLeft > 0 {
		rows := t.read(b.ledger.Reader(units.RowsOf(t.def)), []byte{units.Tag}, blind.Weight)
		w := ledger.Write{Unit: t.unit, Changes: t.secret.Rows(t.def, rows)}
		b.applyFilled(w, blind.Weight*int64(len(rows)))
	}
	for t.phase == fencingRoles && b.fillLeft > 0 {
		t.fenceRoles(t.read(b.auth, auth.RolePrefix(), 1))
	}
	if t.phase >= backfilled && t.version != t.def.Version && b.fillLeft > 0 {
		t.version = t.def.Version
		t.fence(policy.ConstantKeys(t.def))
	}
	switch keyed := policy.KeyedBySubject(t.def); {
	case keyed && t.phase == backfilled:
		t.phase = fencingSubjects
	case !keyed && t.phase > backfilled:
		t.phase, t.next = backfilled, nil
	}
	for t.phase == fencingSubjects && b.fillLeft > 0 {
		// Each row is charged for two fences, which is known before the batch is written.
		rows := t.read(b.ledger.Reader(units.RowsOf(t.def)), []byte{units.Tag}, fenceRows)
		fences := t.secret.SubjectFences(t.def, rows, b.ledger.Reader(t.unit))
		b.applyFilled(ledger.Write{Unit: t.unit, Changes: fences}, fenceRows*int64(len(rows)))
	}
}

// read returns the next chunk of the entries with a prefix, and charges weight rows for each. After
// the last entry it begins the next phase.
func (t *blindedTree) read(from state.Reader, prefix []byte, weight int64) (out []state.Change) {
	start := t.next
	if t.next = nil; len(start) == 0 {
		start = prefix
	}
	from.Scan(start, nil, func(key, entry []byte) bool {
		if !bytes.HasPrefix(key, prefix) {
			return false
		}
		if len(out) == fillChunk || t.b.fillLeft <= 0 {
			t.next = bytes.Clone(key)
			return false
		}
		t.b.fillLeft -= weight + int64(len(key)+len(entry))/replicated.FillRowBytes
		out = append(out, state.Change{Key: bytes.Clone(key), Value: bytes.Clone(entry)})
		return true
	})
	if t.next == nil {
		t.phase++
	}
	return out
}

// fenceRows is the number of rows that the two fences of a group count as in a backfill.
const fenceRows = 2 * blind.Weight

func (t *blindedTree) fenceRoles(roles []state.Change) {
	if column, _ := t.def.LeadingKey(); t.def.Columns[column].Type.Kind != value.Text {
		return
	}
	names := make([]value.Datum, len(roles))
	for i, r := range roles {
		names[i] = value.NewText(string(r.Key[len(auth.RolePrefix()):]))
	}
	t.fence(names)
}

func (t *blindedTree) fence(keys []value.Datum) {
	rows := fenceRows * int64(len(keys))
	t.b.fillLeft -= rows
	t.b.applyFilled(ledger.Write{Unit: t.unit, Changes: t.secret.Fences(keys)}, rows)
}
