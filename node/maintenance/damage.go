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

// Damage describes a corrupt or inconsistent part of a home, and how to recover.
type Damage struct {
	Part   string // path relative to the home
	What   string
	Remedy string
	repair func() error // nil if the home's own data is not enough
}

// String formats the damage and its remedy for the operator.
func (d Damage) String() string { return fmt.Sprintf("%s: %s. %s", d.Part, d.What, d.Remedy) }

// repairRemedy returns the advice for damage that can be repaired from the home's own data.
// fetchRemedy returns the advice for damage that needs another node or a backup.
func repairRemedy(dir string) string {
	return "Repair it: weir doctor --mend --home " + dir
}

func fetchRemedy(dir string) string {
	return fmt.Sprintf("Fetch the data from another node: weir join --home %s --rpc "+
		"https://HOST:9348, or restore a backup: weir restore BACKUP --home %s --replace", dir, dir)
}

// examiner searches the data of a stopped node for damage.
type examiner struct {
	ctx        context.Context
	dir        string
	displayDir string // the home to name in messages, if dir is a copy
	deep       bool   // read every byte
	found      []Damage
}

// FindDamage searches the data of a stopped node for damage, without changing anything. Unless deep
// is set, it reads only what a node needs in order to start.
//
// Errors: ErrRunning, ctx.Err().
func FindDamage(ctx context.Context, dir string, deep bool) ([]Damage, error) {
	e := &examiner{ctx: ctx, dir: dir, displayDir: dir, deep: deep}
	if e.settings(); len(e.found) > 0 { // the stores cannot be checked without the configuration
		return e.found, nil
	}
	if err := consensus.CheckSigning(dir); errors.Is(err, consensus.ErrSigning) {
		e.add(signingPart, err, func() error { return consensus.RepairSigning(dir) })
	}
	err := e.stores("evidence", "trust", "state", home.StoreName, "blockstore")
	return e.found, err
}

// stores checks the named stores, and then that they are consistent with each other.
func (e *examiner) stores(names ...string) error {
	before := len(e.found)
	for _, name := range names {
		err := e.read(name)
		if errors.Is(err, home.ErrRunning) || e.ctx.Err() != nil {
			return errors.Join(err, e.ctx.Err())
		}
		if err != nil {
			e.add("data/"+name+".db", err, e.rebuilder(name))
		}
	}
	if len(e.found) > before { // consistency is checked once these are repaired
		return nil
	}
	return e.checkConsistent()
}

// settings checks the files in config/. Their contents cannot be reconstructed from the rest of the
// home.
func (e *examiner) settings() {
	_, err := config.Load(e.dir)
	e.setting("weir.toml", err, configRemedy)
	if err = consensus.CheckConfig(e.dir); err != nil {
		e.setting("config.toml", err, configRemedy)
		return
	}
	if _, err = consensus.Genesis(e.dir); err != nil {
		e.setting("genesis.json", err, genesisRemedy)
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

const configRemedy = "Correct it, or restore it from your copy of config/"

// signingPart is the path of the validator's signing state.
const signingPart = "data/priv_validator_state.json"

const genesisRemedy = "Copy it from another node: all nodes have the same file, byte for byte"

func (e *examiner) setting(name string, err error, remedy string) {
	if err != nil {
		e.found = append(e.found, Damage{Part: "config/" + name, What: reason(err), Remedy: remedy})
	}
}

// add records damage. repair is nil if recovery needs another node or a backup.
func (e *examiner) add(part string, what error, repair func() error) {
	d := Damage{Part: part, What: reason(what), Remedy: fetchRemedy(e.displayDir), repair: repair}
	if repair != nil {
		d.Remedy = repairRemedy(e.displayDir)
	}
	e.found = append(e.found, d)
}

// reason returns the first line of an error, without its package prefix.
func reason(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return strings.TrimPrefix(line, "consensus: ")
}

// read opens a store and, in a deep check, reads all of it. A missing store is not an error.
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
		if err = kv.Verify(e.ctx.Err); err == nil {
			err = stoppable{kv, e.ctx}.Scan(nil, nil, func(_, _ []byte) error { return nil })
		}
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

// rebuilder returns a function that rebuilds a store. It returns nil for the block store, from
// which all the others are derived.
func (e *examiner) rebuilder(name string) func() error {
	switch name {
	case "blockstore":
		return nil
	case home.StoreName:
		return func() error { return resetLedger(e.dir) }
	}
	return func() error {
		err := quarantine(e.dir, name+".db")
		if err == nil && name == "state" {
			err = reconcile(e.dir)
		}
		return err
	}
}

// checkConsistent checks that the stores, all of which are readable, are consistent with each
// other.
func (e *examiner) checkConsistent() (err error) {
	newest, err := newestCheckpoint(e.dir)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(home.Data(e.dir), "blockstore.db")); err != nil {
		if newest > 0 && !consensus.StateSyncEnabled(e.dir) { // otherwise it is new or about to rejoin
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
		e.setting("genesis.json", err, genesisRemedy)
		return nil
	} else if err != nil {
		e.add("data/state.db", err, e.rebuilder("state"))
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
			return reconcile(e.dir)
		})
		return nil
	}
	if err := chain.CheckConsistent(newest); err != nil {
		part := "data/state.db"
		if state, err := chain.StateHeight(); err == nil && state > height {
			part = "data/blockstore.db" // its newest blocks are missing
		}
		e.add(part, err, func() error { return reconcile(e.dir) })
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
			return forgetBlocks(e.dir, missing)
		})
	}
	return nil
}

// newestCheckpoint returns the height of the ledger's newest checkpoint, or 0 if there is none.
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

// Explain extends the error with which a node failed by any damage found in its home, and the
// remedies.
func Explain(dir string, err error) error {
	if err == nil || errors.Is(err, config.ErrNoHome) {
		return err
	}
	found, findErr := FindDamage(context.Background(), dir, false)
	if findErr != nil || len(found) == 0 {
		if strings.Contains(err.Error(), store.ErrDamaged.Error()) { // CometBFT does not wrap errors
			return fmt.Errorf("%w\n%s", err, repairRemedy(dir))
		}
		return err
	}
	for _, d := range found {
		err = fmt.Errorf("%w\n%v", err, d)
	}
	return err
}
