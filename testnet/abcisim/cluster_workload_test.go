package abcisim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing/synctest"

	"weir/app/members"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/blockfuzz"
)

// clients are the users of a cluster. In addition to the transactions of a walk, they send those of
// blockfuzz at small sizes, changes of rows with foreign keys, and writes to auditedSchema.
type clients struct {
	mixed      *blockfuzz.Generator
	effects    map[string]func() // by transaction: updates the expected state when it commits
	resendable [][]byte
	events     []int64 // the acknowledged increments, in order
	generation int64   // the acknowledged large changes
	upgradeAt  int     // the height proposed last
	governs    bool    // validators join and leave
}

// auditedSchema has the relations whose contents follow from the acknowledged writes alone.
var auditedSchema = []string{
	"CREATE TABLE counter (id int PRIMARY KEY, n bigint)", "INSERT INTO counter VALUES (1, 0)",
	"CREATE STREAM events (id bigint)",
	"CREATE TABLE accounts (id int PRIMARY KEY, balance int CHECK (balance >= 0), generation int, " +
		"note text)",
	"CREATE INDEX ON accounts (balance)",
	fmt.Sprintf("INSERT INTO accounts SELECT i, %d, 0 FROM generate_series(1, %d) i", balance,
		accounts),
	"CREATE MATERIALIZED VIEW balances AS SELECT balance, count(*) AS n FROM accounts GROUP BY 1",
	"CREATE MATERIALIZED VIEW notes AS SELECT a.id, length(a.note || b.note) AS n " +
		"FROM accounts a JOIN accounts b ON a.id = b.id + 1",
}

const accounts, balance = 12, 10

func (c *cluster) signed(key []byte, statements ...string) []byte {
	return c.signedOps(key, smallWork, statementOps(statements))
}

func statementOps(statements []string) (ops []*weirv1.Operation) {
	for _, text := range statements {
		ops = append(ops, tx.StatementOp(strings.TrimSpace(text)))
	}
	return ops
}

// The work that transactions declare. A block has 2,000,000 units.
const smallWork, largeWork = 30_000, 200_000

func (c *cluster) signedOps(
	key []byte, work uint64, ops []*weirv1.Operation, payloads ...[]byte,
) []byte {
	c.world.nonce++
	h := &weirv1.Header{
		Role: "weir", ValidUntil: uint64(len(c.chain) + 300), Nonce: c.world.nonce, Operations: ops,
	}
	if c.version() >= 3 {
		h.Quota = work
	}
	raw, err := tx.Sign(key, c.world.domain, h, payloads)
	if err != nil {
		panic(err)
	}
	return raw
}

func (c *cluster) version() uint64 { return c.nodes[0].rules }

// offer submits a transaction to most replicas, or to few if their mempools are connected. They may
// refuse it.
func (c *cluster) offer(raw []byte) {
	for _, r := range c.replicas {
		if r.running() && (c.rng.IntN(4) > 0) == (c.mesh == nil) {
			err := r.guarded(func() error {
				if code, log, _ := r.process.machine.SubmitTx(context.Background(), raw); code != 0 {
					c.logf("%s refuses a transaction: %.200s", r.name, log)
				}
				return nil
			})
			r.process.err = errors.Join(r.process.err, err)
			synctest.Wait()
		}
	}
}

// audited offers a transaction, which may be resent later, and notes what it does if it commits.
func (c *cluster) audited(effect func(), raw []byte) {
	c.effects[string(raw)], c.resendable = effect, append(c.resendable, raw)
	c.offer(raw)
}

func (c *cluster) increment() {
	id, column := int64(len(c.resendable)), value.NewVec(value.Of(value.Int8), 1)
	column.AppendInt(id)
	payload := row.EncodePayload([]*value.Vec{column}, 1)
	ops := []*weirv1.Operation{
		tx.StatementOp("UPDATE counter SET n = n + 1 WHERE id = 1"),
		tx.AppendOp(tx.Spec{
			Relation: c.nodes[0].app.Snapshot().Catalog.Lookup("events").ID, SchemaVersion: 1,
			Writer: fmt.Sprint("e", id), FirstSeq: 1, Rows: 1, Payload: payload,
		}),
	}
	c.audited(func() { c.events = append(c.events, id) },
		c.signedOps(c.world.owner, smallWork, ops, payload))
}

// noteBytes has a length for each amount. Some exceed a leaf of a tree, and one a chunk of state.
var noteBytes = [balance]int{0, 0, 0, 300, 1000, 3000, 5000, 9000, 9000, 33_000}

func (c *cluster) transfer() {
	const update = "UPDATE accounts SET balance = balance + %d, note = repeat('n', %d) WHERE id = %d"
	amount := c.rng.IntN(balance)
	c.audited(func() {}, c.signed(c.world.owner,
		fmt.Sprintf(update, amount, noteBytes[amount], 1+c.rng.IntN(accounts)),
		fmt.Sprintf(update, -amount, 0, 1+c.rng.IntN(accounts))))
}

// changeAllAccounts sends a step of a job, and tries to complete it. Transfers go on meanwhile.
func (c *cluster) changeAllAccounts() {
	options := "statement 'UPDATE accounts SET generation = generation + 1'"
	if c.generation%2 == 1 {
		options += ", patch"
	}
	job := fmt.Sprintf("COPY accounts FROM 'load:%d' WITH (", 900_000+c.generation)
	c.offer(c.signed(c.world.owner, fmt.Sprintf("%sstep %d, %s)", job, 3+c.rng.IntN(9), options)))
	c.audited(func() { c.generation++ }, c.signed(c.world.owner, job+options+")"))
}

// work sends one random transaction.
func (c *cluster) work() {
	w := c.world
	if len(w.setup) > 0 {
		if w.setting == nil { // all at once, so that most blocks have the whole schema
			w.setting = c.signedOps(w.owner, largeWork, statementOps(slices.Concat(w.setup,
				blockfuzz.Schema(), auditedSchema, strings.Split(referring(c.rng)+";"+seedSQL, ";"))))
			w.setup = w.setup[:1]
		}
		c.offer(w.setting)
		return
	}
	switch k := c.rng.IntN(26); {
	case k < 2:
		c.increment()
	case k < 4 && len(c.resendable) > 0:
		c.offer(c.resendable[c.rng.IntN(len(c.resendable))])
	case k == 4 && c.governs:
		c.changeValidators()
	case k == 5 && c.version() < uint64(protocol.Newest) && c.rng.IntN(4) > 0:
		c.upgrade()
	case k == 5: // for a network that has upgraded
		c.offer(c.signed(w.owner, "CALL propose($$ALTER SYSTEM SET wasm = 1$$)"))
	case k < 13:
		c.generated()
	case k < 15:
		c.transfer()
	case k < 17 && c.version() >= 3:
		c.changeAllAccounts()
	case k < 19:
		c.offer(c.signed(w.owner, strings.Split(changes(c.rng), ";")...))
	default:
		c.offer(w.transaction(uint64(len(c.chain) + 1)))
	}
}

// generated sends statements of blockfuzz, and counts the models and modules that commit.
func (c *cluster) generated() {
	statements := c.mixed.Small(c.rng)
	text := strings.Join(statements, ";")
	c.audited(func() {
		c.counts["models"] += strings.Count(text, "CREATE MODEL")
		c.counts["modules"] += strings.Count(text, "LANGUAGE wasm")
	}, c.signedOps(c.world.owner, largeWork, statementOps(statements)))
}

func (c *cluster) changeValidators() {
	name := c.replicas[c.rng.IntN(len(c.replicas))].name
	call := c.council.ready(c.world.domain, "weir", name, name, int64(len(c.chain)))
	if c.rng.IntN(4) == 0 {
		call = fmt.Sprintf("CALL leave('%s')", members.AddressOf(publicKey(c.council.key(name))))
	}
	c.offer(c.signed(c.world.owner, call))
}

// upgrade proposes the next version, and announces it for each node.
func (c *cluster) upgrade() {
	next := uint32(c.version() + 1)
	if len(c.chain) >= c.upgradeAt {
		c.upgradeAt = len(c.chain) + 12
	}
	c.offer(c.signed(c.world.owner, fmt.Sprintf("CALL propose($$CALL upgrade(%d, %d, '%s')$$)",
		next, c.upgradeAt, protocol.UpgradeName("", next))))
	for _, r := range c.replicas {
		c.offer(c.signed(keyOf("gateway "+r.name), fmt.Sprintf("CALL supports(%d)", next)))
	}
}
