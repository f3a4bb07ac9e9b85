package maintenance

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"weir/consensus"
	"weir/ledger"
	"weir/ledger/store"
	"weir/node/config"
	"weir/node/home"
)

// Damage is a part of a home's data that is not as its node left it, and the way back.
type Damage struct {
	Part string // below the home
	What string
	Way  string
	mend func() error // nil: what is in the home is not enough
}

// String is a sentence for people.
func (d Damage) String() string { return fmt.Sprintf("%s: %s. %s", d.Part, d.What, d.Way) }

// mendWay and fetchWay are the ways back: from what the home has, and from elsewhere.
func mendWay(dir string) string {
	return "Repair it: weir doctor --mend --home " + dir
}

func fetchWay(dir string) string {
	return fmt.Sprintf("Fetch the data from another node: weir join --home %s --rpc "+
		"https://HOST:9348, or restore a backup: weir restore BACKUP --home %s --replace", dir, dir)
}

// examiner looks at the data of a stopped node.
type examiner struct {
	ctx   context.Context
	dir   string
	named string // what people call it, where dir is a copy
	deep  bool   // every byte is read
	found []Damage
}

// Damages looks for damage in the data of a stopped node. It changes nothing. Unless it is deep it
// reads only what a start needs first.
//
// Errors: ErrRunning, that of ctx.
func Damages(ctx context.Context, dir string, deep bool) ([]Damage, error) {
	e := &examiner{ctx: ctx, dir: dir, named: dir, deep: deep}
	if e.settings(); len(e.found) > 0 { // without them no store can be judged
		return e.found, nil
	}
	if err := consensus.CheckSigning(dir); errors.Is(err, consensus.ErrSigning) {
		e.add(signingPart, err, func() error { return consensus.RepairSigning(dir) })
	}
	err := e.stores("evidence", "trust", "state", home.StoreName, "blockstore")
	return e.found, err
}

// stores looks at stores, and whether they fit together.
func (e *examiner) stores(names ...string) error {
	before := len(e.found)
	for _, name := range names {
		err := e.read(name)
		if errors.Is(err, home.ErrRunning) || e.ctx.Err() != nil {
			return errors.Join(err, e.ctx.Err())
		}
		if err != nil {
			e.add("data/"+name+".db", err, e.anew(name))
		}
	}
	if len(e.found) > before { // the rest is judged when these are mended
		return nil
	}
	return e.fit()
}

// settings looks at the files of config/. Nothing else in a home says what they said.
func (e *examiner) settings() {
	_, err := config.Load(e.dir)
	e.setting("weir.toml", err, backWay)
	if err = consensus.CheckConfig(e.dir); err != nil {
		e.setting("config.toml", err, backWay)
		return
	}
	if _, err = consensus.Genesis(e.dir); err != nil {
		e.setting("genesis.json", err, genesisWay)
	}
	if err = consensus.CheckSigning(e.dir); !errors.Is(err, consensus.ErrSigning) {
		e.setting("priv_validator_key.json", err, "Restore it from your copy of config/. Without "+
			"a copy, this validator can never sign again; create a new node with weir join")
	}
	if _, err = consensus.CheckNodeKey(e.dir); err != nil {
		e.add("config/node_key.json", err, func() error {
			from := filepath.Join(e.dir, "config", "node_key.json")
			if err := os.Rename(from, from+".damaged"); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			_, err := consensus.NewNodeKey(e.dir)
			return err
		})
	}
}

const backWay = "Correct it, or restore it from your copy of config/"

// signingPart is what the validator has signed last.
const signingPart = "data/priv_validator_state.json"

const genesisWay = "Copy it from another node: all nodes have the same file, byte for byte"

func (e *examiner) setting(name string, err error, way string) {
	if err != nil {
		e.found = append(e.found, Damage{Part: "config/" + name, What: reason(err), Way: way})
	}
}

// add notes damage that mend mends, or that only others can.
func (e *examiner) add(part string, what error, mend func() error) {
	d := Damage{Part: part, What: reason(what), Way: fetchWay(e.named), mend: mend}
	if mend != nil {
		d.Way = mendWay(e.named)
	}
	e.found = append(e.found, d)
}

// reason is an error for people, in one line.
func reason(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return strings.TrimPrefix(line, "consensus: ")
}

// read opens a store and reads what is asked for. A store that is not there is whole.
func (e *examiner) read(name string) (err error) {
	if _, err := os.Stat(filepath.Join(home.Data(e.dir), name+".db")); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	kv, err := store.Open(store.Detected, name, home.Data(e.dir), store.Options{ReadOnly: true})
	if err != nil {
		return home.Running(e.dir, err)
	}
	switch {
	case name == home.StoreName:
		_, err = ledger.Open(kv, ledger.Options{ReadOnly: true, CacheBytes: toolCache})
	case e.deep:
		err = stoppable{kv, e.ctx}.Scan(nil, nil, func(_, _ []byte) error { return nil })
	}
	err = errors.Join(err, kv.Close())
	if err != nil || !e.deep || name != home.StoreName {
		return err
	}
	r, err := Check(e.ctx, e.dir, 1, nil)
	if err == nil && r.Problems > 0 {
		err = fmt.Errorf("%d problems; the first: %s", r.Problems, r.First[0].Error)
	}
	return err
}

// anew returns what makes a store anew, nil for blocks: everything else follows from them.
func (e *examiner) anew(name string) func() error {
	switch name {
	case "blockstore":
		return nil
	case home.StoreName:
		return func() error { return beginLedger(e.dir) }
	}
	return func() error {
		err := aside(e.dir, name+".db")
		if err == nil && name == "state" {
			err = refit(e.dir)
		}
		return err
	}
}

// fit tells whether the stores, which can be read, belong to one moment.
func (e *examiner) fit() (err error) {
	newest, err := newestCheckpoint(e.dir)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(home.Data(e.dir), "blockstore.db")); err != nil {
		if newest > 0 && !consensus.StateSyncEnabled(e.dir) { // else it has not run yet, or begins anew
			e.add("data/blockstore.db", fmt.Errorf("there are no stored blocks, but the ledger is"+
				" at checkpoint %d", newest), nil)
		}
		return nil
	}
	chain, err := consensus.OpenStores(e.dir)
	if err != nil {
		return home.Running(e.dir, err)
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	if err := chain.CheckGenesis(e.dir); errors.Is(err, consensus.ErrGenesis) {
		e.setting("genesis.json", err, genesisWay)
		return nil
	} else if err != nil {
		e.add("data/state.db", err, e.anew("state"))
		return nil
	}
	base, height := chain.Base(), chain.Height()
	if newest+1 < base {
		e.add("data/weir.db", fmt.Errorf("the ledger is at checkpoint %d, but the blocks are stored"+
			" only from %d on", newest, base), nil)
		return nil
	}
	if newest > height && height == 0 {
		e.add("data/blockstore.db", errors.New("all blocks are lost"), nil)
		return nil
	}
	if newest > height {
		e.add("data/blockstore.db", fmt.Errorf("the last stored block is %d, but the ledger is at"+
			" checkpoint %d: the newest blocks are lost", height, newest), func() error {
			return refit(e.dir)
		})
		return nil
	}
	if err := chain.CheckConsistent(newest); err != nil {
		part := "data/state.db"
		if state, err := chain.StateHeight(); err == nil && state > height {
			part = "data/blockstore.db" // it has lost its newest blocks
		}
		e.add(part, err, func() error { return refit(e.dir) })
		return nil
	}
	if !e.deep {
		return nil
	}
	missing, err := chain.CheckBlocks(0)
	switch {
	case err != nil:
		e.add("data/blockstore.db", err, nil)
	case missing > newest:
		e.add("data/blockstore.db", fmt.Errorf("block %d is damaged", missing), nil)
	case missing > 0:
		e.add("data/blockstore.db", fmt.Errorf("block %d is damaged", missing), func() error {
			return forget(e.dir, missing)
		})
	}
	return nil
}

// newestCheckpoint is the height of the ledger's newest checkpoint, 0 when there is none.
func newestCheckpoint(dir string) (height int64, err error) {
	kv, err := home.OpenStore(dir, store.Options{ReadOnly: true})
	if errors.Is(err, home.ErrEmpty) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	heights, err := ledger.Checkpoints(kv)
	if err != nil || len(heights) == 0 {
		return 0, err
	}
	return int64(heights[len(heights)-1]), nil
}

// Explain adds to the reason why a node could not start or go on what is damaged in its home, and
// the way back.
func Explain(dir string, err error) error {
	if err == nil || errors.Is(err, config.ErrNoHome) {
		return err
	}
	found, look := Damages(context.Background(), dir, false)
	if look != nil || len(found) == 0 {
		if strings.Contains(err.Error(), store.ErrDamaged.Error()) { // CometBFT keeps no chain of errors
			return fmt.Errorf("%w\n%s", err, mendWay(dir))
		}
		return err
	}
	for _, d := range found {
		err = fmt.Errorf("%w\n%v", err, d)
	}
	return err
}
