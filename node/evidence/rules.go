package evidence

import (
	"bytes"
	"errors"
	"slices"

	"weir/app"
	"weir/app/rules"
	"weir/client/verify"
	"weir/ledger/proof"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// maxRulesBytes limits the proofs of the rules, so that they leave most of a file to its rows.
const maxRulesBytes = verify.MaxFile / 4

var errManyRules = errors.New("the rules are too large for a proof file")

// proveRules proves the definitions behind the objects of a file, with their histories and owners.
// It omits them if they are too large. The answer can then still be verified, unless its reader
// demands certain rules.
func proveRules(e *verify.Evidence, snap *app.Snapshot) error {
	if !snap.Rules().Supports(feature.DefinitionHistory) {
		return nil
	}
	var named []uint32
	for _, r := range slices.Concat(e.Relations, e.Views) {
		named = append(named, r.ID)
	}
	for _, o := range e.Overloads {
		for _, f := range snap.Catalog.Within(o.Schema).FunctionsWithHidden(o.Name.Name) {
			if f.ID >= catalog.FirstUserID {
				named = append(named, f.ID)
			}
		}
	}
	p, size := &verify.RulesProof{}, 0
	var units []proof.Unit
	extent := rules.ExtentOf(snap.Rules())
	_, err := extent.Read(named, func(u proof.Unit, lo, hi []byte) (out []proof.Entry, _ error) {
		snap.Version.Reader(u).Scan(lo, hi, func(key, value []byte) bool {
			out = append(out, proof.Entry{Key: bytes.Clone(key), Value: bytes.Clone(value)})
			size += len(value)
			return size <= maxRulesBytes
		})
		if size > maxRulesBytes || len(p.Ranges) == verify.MaxRuleRanges {
			return nil, errManyRules
		}
		b, err := snap.Version.ProveRange(u, lo, hi)
		if p.Ranges, size = append(p.Ranges, b), size+len(b); !slices.Contains(units, u) {
			units = append(units, u)
		}
		return out, err
	})
	if err == nil {
		p.Units, err = snap.Version.ProveUnits(units...)
		e.Rules = p
	}
	if errors.Is(err, errManyRules) {
		return nil
	}
	return err
}
