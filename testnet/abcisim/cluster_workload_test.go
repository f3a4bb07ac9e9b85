package abcisim

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing/synctest"

	"weir/app/members"
	"weir/app/protocol"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/testnet/blockfuzz"
)

// clients are the users of a cluster. In addition to the transactions of a walk, they send those of
// blockfuzz at small sizes, and increments of a counter.
type clients struct {
	mixed      *blockfuzz.Generator
	increments map[string]bool // whether each has been acknowledged
	resendable [][]byte
	counter    int64 // the acknowledged increments
	upgradeAt  int   // the height proposed last
	governs    bool  // validators join and leave
}

var counterSchema = []string{
	"CREATE TABLE counter (id int PRIMARY KEY, n bigint)", "INSERT INTO counter VALUES (1, 0)",
}

func (c *cluster) signed(key []byte, statements ...string) []byte {
	c.world.nonce++
	h := &weirv1.Header{Role: "weir", ValidUntil: uint64(len(c.chain) + 300), Nonce: c.world.nonce}
	for _, text := range statements {
		h.Operations = append(h.Operations, tx.StatementOp(strings.TrimSpace(text)))
	}
	if c.version() >= 3 {
		h.Quota = 200_000
	}
	raw, err := tx.Sign(key, c.world.domain, h, nil)
	if err != nil {
		panic(err)
	}
	return raw
}

func (c *cluster) version() uint64 { return c.nodes[0].rules }

// offer submits a transaction to most replicas. Mempools are not connected, and may refuse it.
func (c *cluster) offer(raw []byte) {
	for _, r := range c.replicas {
		if r.running() && c.rng.IntN(4) > 0 {
			_, _, _ = r.process.machine.SubmitTx(context.Background(), raw)
			synctest.Wait()
		}
	}
}

func (c *cluster) increment() {
	raw := c.signed(c.world.owner, "UPDATE counter SET n = n + 1 WHERE id = 1")
	c.increments[string(raw)], c.resendable = false, append(c.resendable, raw)
	c.offer(raw)
}

// work sends one random transaction.
func (c *cluster) work() {
	w := c.world
	if len(w.setup) > 0 {
		if w.setting == nil { // all at once, so that most blocks have the whole schema
			w.setting = c.signed(w.owner, slices.Concat(w.setup, blockfuzz.Schema(), counterSchema)...)
			w.setup = w.setup[:1]
		}
		c.offer(w.setting)
		return
	}
	switch k := c.rng.IntN(20); {
	case k < 2:
		c.increment()
	case k < 4 && len(c.resendable) > 0:
		c.offer(c.resendable[c.rng.IntN(len(c.resendable))])
	case k == 4 && c.governs:
		c.changeValidators()
	case k == 5 && c.version() == 2:
		c.upgrade()
	case k < 13:
		c.offer(c.signed(w.owner, c.mixed.Small(c.rng)...))
	default:
		c.offer(w.transaction(uint64(len(c.chain) + 1)))
	}
}

func (c *cluster) changeValidators() {
	name := c.replicas[c.rng.IntN(len(c.replicas))].name
	call := c.council.ready(c.world.domain, "weir", name, name, int64(len(c.chain)))
	if c.rng.IntN(4) == 0 {
		call = fmt.Sprintf("CALL leave('%s')", members.AddressOf(publicKey(c.council.key(name))))
	}
	c.offer(c.signed(c.world.owner, call))
}

// upgrade proposes version 3, and announces it for each node.
func (c *cluster) upgrade() {
	if len(c.chain) >= c.upgradeAt {
		c.upgradeAt = len(c.chain) + 12
	}
	c.offer(c.signed(c.world.owner, fmt.Sprintf("CALL propose($$CALL upgrade(3, %d, '%s')$$)",
		c.upgradeAt, protocol.UpgradeName("", 3))))
	for _, r := range c.replicas {
		c.offer(c.signed(keyOf("gateway "+r.name), "CALL supports(3)"))
	}
}
