package blockfuzz

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"weir/app/tx"
)

// run is the state of a running program.
type run struct {
	*network
	*Generator
	pending []*body // transactions of the next block
	blocks  []Block
	// restricted is set while the clerk signs. A transaction with DDL is still the owner's.
	restricted bool
}

// idleBlocks is the number of empty blocks after a program, in which backfills and time-dependent
// views run.
const idleBlocks = 3

// A Runner executes a program, and returns the measurements of each block.
type Runner func(Program) ([]Block, error)

// InMemory returns Run for a scale.
func InMemory(scale int) Runner {
	return func(p Program) ([]Block, error) { return Run(p, scale) }
}

// Run executes a program on a new network, with the default budgets divided by scale, and returns
// the measurements of each block.
func Run(p Program, scale int) ([]Block, error) {
	n, err := newNetwork(uint64(scale))
	if err != nil {
		return nil, err
	}
	r := &run{network: n, Generator: NewGenerator()}
	blocks, err := r.execute(p)
	return blocks, errors.Join(err, r.app.Close())
}

// execute creates the schema and runs a program.
func (r *run) execute(p Program) ([]Block, error) {
	r.add(schema, true)
	if err := r.flush(); err != nil {
		return nil, err
	}
	return r.steps(p)
}

// steps runs a program.
func (r *run) steps(p Program) ([]Block, error) {
	r.blocks = nil
	for _, s := range p {
		if err := r.prepare(s); err != nil {
			return nil, err
		}
		if s.Join <= OneTx || operations[s.Kind] != nil && r.defines() {
			if err := r.flush(); err != nil {
				return nil, err
			}
		}
		r.step(s)
	}
	if err := r.flush(); err != nil {
		return nil, err
	}
	for range idleBlocks {
		if err := r.block(nil); err != nil {
			return nil, err
		}
		r.now = r.now.Add(25 * time.Minute)
	}
	return r.blocks, nil
}

// prepare creates the relations that only some kinds need.
func (r *run) prepare(s Step) error {
	text := preparations[s.Kind]
	if text != "" {
		r.add(r.expand(kind{text: text}, s), false)
	}
	if text != createCorrected {
		return nil
	}
	if err := r.flush(); err != nil {
		return err
	}
	r.serial++
	r.typedInto("c", s)
	return r.flush()
}

// defines reports whether the pending transactions may change what an operation depends on.
func (r *run) defines() bool {
	return slices.ContainsFunc(r.pending, func(b *body) bool {
		text := b.ops[0].GetStatement().GetSql()
		return strings.HasPrefix(text, "ALTER") || strings.Contains(text, " IF NOT EXISTS ")
	})
}

// Limits on generated blocks and transactions. Anything larger would not fit in a block.
const (
	blockTexts = 8 << 20
	blockRows  = 2_000_000
	bodyTexts  = 3 << 20
	bodyOps    = 16384
)

func (r *run) full() bool {
	texts, rows := 0, 0
	for _, b := range r.pending {
		texts, rows = texts+b.bytes, rows+b.rows
	}
	return texts > blockTexts || rows > blockRows || len(r.pending) >= 5000
}

// step adds the repetitions of a step to the next block.
func (r *run) step(s Step) {
	k := allKinds[slices.IndexFunc(allKinds, func(k kind) bool { return k.name == s.Kind })]
	rel := names[s.Rel]
	for i := 0; i < s.Repeat && !r.full(); i++ {
		r.serial++
		if send := operations[k.name]; send != nil {
			send(r, s)
		} else if rel == "s" && strings.HasPrefix(k.name, "insert") {
			r.typed(s)
		} else {
			r.add(r.expand(k, s), s.Join == SameTx || s.Join == OneTx && i > 0)
			r.pending[len(r.pending)-1].group = strings.HasPrefix(k.name, groupOf)
		}
	}
}

var definition = regexp.MustCompile(`^\s*(CREATE|ALTER|DROP|GRANT|TRUNCATE|ERASE) `)

// add appends statements to the last transaction if join is set, and otherwise to a new one.
func (r *run) add(statements []string, join bool) {
	for _, text := range statements {
		var b *body
		if n := len(r.pending); join && n > 0 {
			b = r.pending[n-1]
		}
		if b == nil || !b.sql || b.bytes+len(text) > bodyTexts || len(b.ops) == bodyOps {
			b = &body{sql: true, restricted: r.restricted}
			r.pending = append(r.pending, b)
		}
		b.ops, b.bytes = append(b.ops, tx.StatementOp(strings.TrimSpace(text))), b.bytes+len(text)
		b.restricted = b.restricted && !definition.MatchString(text)
		join = true
	}
}

// flush executes as many of the pending transactions as fit in one block. Those with SQL get equal
// shares of the block's work.
func (r *run) flush() error {
	if len(r.pending) == 0 {
		return nil
	}
	left, shares := r.app.Snapshot().TxLimits().Work, uint64(0)
	for _, b := range r.pending {
		if left -= min(left/2, uint64(len(b.ops)+tx.TableRowWork*b.rows)); b.sql {
			shares++
		}
	}
	var txs [][]byte
	for _, b := range r.pending {
		// Skip a transaction that is too large to sign, since no member could send it.
		if raw, err := r.sign(b, max(tx.UndeclaredWork, left/max(1, shares))); err == nil {
			txs = append(txs, raw)
		}
	}
	r.pending = nil
	txs, err := r.propose(txs)
	if err != nil {
		return err
	}
	return r.block(txs)
}

// block executes and measures one block. The measurement excludes checkpoints, which a node writes
// in the background.
func (r *run) block(txs [][]byte) error {
	var err error
	read, chunks := r.disk.read.Load(), r.app.StateUsage().Reads
	b := measure(func() { err = r.finalize(txs) })
	if b.Read = r.disk.read.Load() - read; err == nil {
		err = r.commit()
	}
	if err != nil {
		return fmt.Errorf("block %d: %w", r.height, err)
	}
	// With more relations, a node reports the chunks of several blocks at once.
	if b.Committed = r.last; r.app.Snapshot().Catalog.Len() <= 128 {
		b.Chunks = r.app.StateUsage().Reads - chunks
	}
	r.blocks = append(r.blocks, b)
	return nil
}
