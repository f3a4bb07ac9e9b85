package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"weir/app/registry"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/consensus"
	"weir/ledger"
	"weir/protocol"
	"weir/stream/sql/parse"
)

// Erasure is an ERASE statement. It does not say which rows were erased. For a private database,
// it has a height of the network, and the database's name.
type Erasure struct {
	Height   int64  `json:"height"`
	Relation string `json:"relation"`
}

func (e Erasure) String() string {
	return fmt.Sprintf("rows that block %d erased from %q", e.Height, e.Relation)
}

// The values of Options.Erased. A block cannot be verified without all its rows, so an archive has
// either the erased rows or none of the history before the erasure.
const (
	KeepErased = "keep"
	DropErased = "drop"
)

// ErrErased reports an erasure that Options.Erased does not settle.
var ErrErased = errors.New("the archive would keep erased rows")

// settleErasures applies Options.Erased.
func (a *archiver) settleErasures(ctx context.Context, from *export) error {
	pending, err := pendingErasures(from.version)
	if err != nil {
		return err
	}
	private, err := from.privateErasures()
	if err != nil {
		return err
	}
	x := a.index
	private = slices.DeleteFunc(private, func(e Erasure) bool { return e.Height <= x.States[0] })
	known := len(x.Erasures)
	for h := x.Last + 1; h <= a.top; h++ {
		found, err := erasuresIn(a.chain, h)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		x.Erasures = append(x.Erasures, found...)
	}
	for _, e := range slices.Concat(pending, private) {
		if !slices.ContainsFunc(x.Erasures, func(o Erasure) bool { return o.Height == e.Height }) {
			x.Erasures = append(x.Erasures, e)
		}
	}
	switch {
	case a.Erased == DropErased && len(x.Erasures) > 0:
		byHeight := func(a, b Erasure) int { return cmp.Compare(a.Height, b.Height) }
		last := slices.MaxFunc(x.Erasures, byHeight)
		// A checkpoint has the operator state of the one before it, so that must follow the erasure too.
		if len(pending) == 0 && last.Height <= a.previous {
			return a.dropHistory()
		}
		return fmt.Errorf("%w: the node's last checkpoint may still have %v. Try again after its "+
			"next two checkpoints, and use --erased keep until then", ErrErased, append(pending, last)[0])
	case a.Erased != KeepErased && len(x.Erasures) > known:
		return fmt.Errorf("%w, such as %v. Use --erased drop to delete all earlier backups and "+
			"blocks in %s, or --erased keep to keep the rows", ErrErased, x.Erasures[known], a.To)
	}
	return nil
}

// privateErasures returns the erasures that no block shows. The registry has those that private
// databases have finished, and the home has the latest of all that the node knows of.
func (x *export) privateErasures() (list []Erasure, err error) {
	if x.parts != nil {
		auth := replicated.NewOverlay(x.version.Reader(units.System(units.KindAuth)))
		for _, d := range (registry.Registry{Overlay: auth}).Databases() {
			list = append(list, Erasure{d.Erased, d.Name})
		}
	}
	noted, err := notedErasure(x.home)
	if noted.Height <= x.lastBlock() {
		list = append(list, noted)
	}
	return list, err
}

// pendingErasures returns the erasures whose rows are still in a state.
func pendingErasures(at *ledger.Version) ([]Erasure, error) {
	return streamErasures(at, (*sysunits.Erased).Pending)
}

// streamErasures returns the matching erasures from streams that a state records.
func streamErasures(
	at *ledger.Version, match func(*sysunits.Erased) bool,
) (list []Erasure, err error) {
	if _, ok := at.Root(units.System(units.KindRetention)); !ok {
		return nil, nil
	}
	cat, err := sysunits.ReadCatalog(at.Reader(units.System(units.KindCatalog)))
	if err != nil {
		return nil, err
	}
	visit := func(id uint32, _ *sysunits.Segment, e *sysunits.Erased) error {
		for _, r := range cat.Relations {
			if e != nil && match(e) && r.ID == id {
				list = append(list, Erasure{e.Height, r.Name})
			}
		}
		return nil
	}
	err = sysunits.ReadRetention(at.Reader(units.System(units.KindRetention)), visit)
	return list, err
}

// erasuresIn finds the erasures of a block in its statements, because the state forgets those of
// dropped relations. A statement whose result the node no longer has counts as successful.
func erasuresIn(chain *consensus.Stores, height int64) (list []Erasure, err error) {
	b, err := chain.Block(height)
	if err != nil {
		return nil, err
	}
	results, err := chain.Results(height)
	if err != nil {
		return nil, err
	}
	for i, raw := range b.Txs {
		if i >= len(results) || results[i].IsOK() {
			list = append(list, erasuresOf(raw, height, b.Version.App)...)
		}
	}
	return slices.Compact(list), nil
}

func erasuresOf(raw []byte, height int64, version uint64) (list []Erasure) {
	// The network's limits are in its state, so accept anything that they could allow.
	lim := tx.LimitsOf(protocol.For(max(uint32(version), protocol.First)))
	lim.TxBytes, lim.Work = math.MaxInt32, math.MaxInt64
	lim.BatchRows, lim.RawPayload = math.MaxInt32, math.MaxInt32
	t, err := tx.Decode(raw, lim)
	if err != nil {
		return nil // validators have rejected it too
	}
	return Erasures(t, height)
}

// Erasures returns the ERASE statements of a transaction in the block of a height.
func Erasures(t *tx.Tx, height int64) (list []Erasure) {
	if t.Header.GetGroup() { // it succeeds although validators reject such a statement in it
		return nil
	}
	for _, op := range t.Header.GetOperations() {
		text := op.GetStatement().GetSql()
		if strings.Contains(strings.ToLower(text), "erase") {
			statements, _ := parse.Parse(text)
			for _, s := range statements {
				if e := s.Clauses.Erase; e != nil {
					list = append(list, Erasure{height, e.Stream.Name})
				}
			}
		}
	}
	return list
}

// dropHistory deletes the blocks, the backups before the checkpoint, and the parts that only those
// use. The index is replaced afterwards, so an interrupted run finds the erasures again.
func (a *archiver) dropHistory() error {
	files, err := os.ReadDir(a.To)
	if err != nil {
		return err
	}
	used := map[string]bool{}
	for _, f := range files {
		name, kind, _ := strings.Cut(strings.TrimSuffix(f.Name(), ".new"), ".")
		height, err := strconv.ParseUint(name, 10, 63)
		switch {
		case err != nil || !slices.Contains([]string{manifestExt, consensusExt, validatorsExt}, "."+kind):
		case int64(height) < a.checkpoint:
			if err := os.Remove(filepath.Join(a.To, f.Name())); err != nil {
				return err
			}
		case strings.HasSuffix(f.Name(), manifestExt):
			m, err := readManifest(a.To, height)
			if err != nil {
				return err
			}
			for _, p := range m.Parts() {
				used[p.Name()] = true
			}
		}
	}
	sweep := func(path string, f fs.DirEntry, err error) error {
		if err != nil || f.IsDir() || used[f.Name()] || strings.HasPrefix(f.Name(), "validators-") {
			return err
		}
		return os.Remove(path)
	}
	a.startAt(a.checkpoint, a.checkpoint)
	a.result.Dropped = true
	return errors.Join(filepath.WalkDir(filepath.Join(a.To, "parts"), sweep),
		os.RemoveAll(filepath.Join(a.To, blocksDir)))
}
