package members

import (
	"bytes"

	"weir/app/protocol"
	"weir/app/replicated"
	"weir/app/units"
	"weir/stream/row"
	"weir/stream/value"
)

// Read returns the rows of a system table in committed state whose key begins with some values.
func Read(s *replicated.Snapshot, t *Table, prefix ...value.Datum) (out [][]value.Datum) {
	def := s.Catalog.Lookup(t.Name)
	if def == nil {
		return nil
	}
	shape, err := row.NewShape(def.Growth())
	if err != nil {
		return nil
	}
	from := row.AppendKeyDatums(nil, prefix)
	s.Version.Reader(units.RowsOf(def)).Scan(from, nil, func(key, entry []byte) bool {
		_, vals, err := shape.DecodeEntry(entry)
		if err != nil || !bytes.HasPrefix(key, from) {
			return false
		}
		out = append(out, vals)
		return true
	})
	return out
}

// CheckUpgrade returns an error if this release cannot execute the version, or the draft of it,
// that a vote has planned next. The height is 0 if no upgrade is pending.
func CheckUpgrade(s *replicated.Snapshot) (height int64, err error) {
	next := s.Rules().Version + 1
	plan := Read(s, &Upgrades, value.NewInt4(int32(next)))
	if len(plan) == 0 || plan[0][upgradeHeight].I <= s.Height() {
		return 0, nil
	}
	return plan[0][upgradeHeight].I, protocol.Known(next, protocol.DraftIn(plan[0][upgradeName].S))
}

// Supports returns the version that the gateway of a node should announce in the name of its
// organisation. It is 0 if no upgrade is pending, or the network has that version on record. A
// release with another draft than the planned one supports only the current version.
func Supports(s *replicated.Snapshot, node string) (org string, version uint32) {
	height, err := CheckUpgrade(s)
	if height == 0 {
		return "", 0
	}
	if version = protocol.Newest; err != nil {
		version = s.Rules().Version
	}
	for _, v := range Read(s, &Validators) {
		if v[validatorNode].S == node && v[validatorPower].I > 0 {
			if known := v[validatorVersion]; known.IsNull() || known.I != int64(version) {
				return v[validatorOrg].S, version
			}
			break
		}
	}
	return "", 0
}
