package app

import (
	"slices"
	"strings"
	"sync"

	"weir/app/entries"
	"weir/app/optimistic"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Protocol versions 2 and 3 evaluate some conditions for rows that are hidden from the signer,
// and take one owner's FROM RETAINED as the consent of all. Nodes therefore screen the
// transactions that could make use of that; see optimistic.Screen. Like admit, this is a policy of
// CheckTx and PrepareProposal alone.

// screening is the result of screening one transaction. It is zero for one that needs none.
type screening struct {
	optimistic.Screening
	screened bool
	retained bool // see inspectTexts
	err      error
	// height is set if the result holds only at that height, because it may depend on rows.
	height int64
}

// screenCache caches screenings under one catalog and one set of privileges.
type screenCache struct {
	mu      sync.Mutex
	catalog *catalog.Catalog
	grants  ledger.Hash
	roles   map[string]exposure
	byHash  map[[tx.HashSize]byte]screening
}

// exposure tells which rights a role's statements could bypass.
type exposure struct {
	restricted bool // see hidesRowsFrom
	// foreignViews is set if another role has a materialized view. One that is created later in the
	// same block has computed nothing that FROM RETAINED could lose.
	foreignViews bool
}

// screen screens a transaction, unless its role and its text show that it is harmless. Without
// mayWork, it refuses one whose result is not cached. The Work of a cached result is 0.
func (c *screenCache) screen(s *Snapshot, t *tx.Tx, mayWork bool) (out screening) {
	if !s.Rules().Supports(feature.ReadRights) || !s.Rules().Has(legacy.BlocksExposeHiddenRows) ||
		!hasStatement(t) {
		return out
	}
	defer Recover(&out.err)
	reads, retained := inspectTexts(t)
	if !reads {
		return out
	}
	out, known, role := c.lookup(s, t)
	switch retained = retained && role.foreignViews; {
	case known, !role.restricted && !retained:
		return out
	case !mayWork:
		return screening{err: tx.Rejectf(tx.CodeBlockWork, "the block has no work left to screen")}
	}
	out = screening{screened: true, retained: retained}
	if out.Screening, out.err = optimistic.Screen(s, t); out.Refusal != nil {
		out.err = out.Refusal
	}
	if out.err != nil || retained {
		out.height = s.Height()
	}
	c.store(s, t, out)
	return out
}

// proposalScreen screens the candidates of one block proposal, in their order.
type proposalScreen struct {
	cache *screenCache
	left  int64 // the work that may still be spent
	// redefined is set once a screened transaction may have changed what later statements mean. Those
	// wait for the next block, whose catalog shows that.
	redefined bool
	// anyDDL is the same for all transactions. Any role can use FROM RETAINED, so that waits for them.
	anyDDL bool
}

func (p *proposalScreen) admit(s *Snapshot, t *tx.Tx) error {
	found := p.cache.screen(s, t, p.left > 0 && !p.redefined)
	if p.left -= found.Work; found.err != nil {
		return found.err
	}
	if p.redefined && found.screened || p.anyDDL && found.retained {
		return tx.Rejectf(tx.CodeBlockWork, "the statements must be screened after this block")
	}
	p.redefined, p.anyDDL = p.redefined || found.Defines, p.anyDDL || mayDefine(t)
	return nil
}

// mayDefine is a cheap textual filter. It is false if all statements begin like DML.
func mayDefine(t *tx.Tx) bool {
	return slices.ContainsFunc(t.Header.GetOperations(), func(op *weirv1.Operation) bool {
		text := op.GetStatement().GetSql()
		word := strings.ToLower(text[:min(len(text), len("insert"))])
		return !slices.Contains([]string{"", "insert", "update", "delete"}, word)
	})
}

// inspectTexts is a cheap textual filter. reads is false if all statements are INSERT ... VALUES,
// and retained is false if none can have FROM RETAINED.
func inspectTexts(t *tx.Tx) (reads, retained bool) {
	for _, op := range t.Header.GetOperations() {
		if text := strings.ToLower(op.GetStatement().GetSql()); text != "" {
			//weir:superlinear the words are short constants
			has := func(word string) bool { return strings.Contains(text, word) }
			reads = reads || !strings.HasPrefix(text, "insert") || has("select") || has("table") ||
				has("with")
			retained = retained || has("retained") && has("replace")
		}
	}
	return reads, retained
}

// lookup returns the screening of t if it is cached, and the exposure of its role.
func (c *screenCache) lookup(s *Snapshot, t *tx.Tx) (_ screening, known bool, e exposure) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reset(s)
	role := t.Header.GetRole()
	if e, known = c.roles[role]; !known {
		e.restricted = hidesRowsFrom(s, role)
		e.foreignViews = slices.ContainsFunc(s.Catalog.All(), func(def *catalog.Relation) bool {
			return def.Kind == catalog.View && def.Owner != role
		})
		c.roles[role] = e
	}
	out, known := c.byHash[t.Hash]
	if !known || out.height != 0 && out.height != s.Height() {
		return screening{}, false, e
	}
	out.Work = 0
	return out, true, e
}

func (c *screenCache) store(s *Snapshot, t *tx.Tx, found screening) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reset(s)
	c.byHash[t.Hash] = found
}

// reset empties the cache if it is full, or does not apply to s.
func (c *screenCache) reset(s *Snapshot) {
	grants, _ := s.Version.Root(units.System(units.KindAuth))
	if c.catalog != s.Catalog || c.grants != grants ||
		len(c.byHash)+len(c.roles) >= maxCachedPlanning {
		c.catalog, c.grants = s.Catalog, grants
		c.roles, c.byHash = map[string]exposure{}, map[[tx.HashSize]byte]screening{}
	}
}

// hidesRowsFrom reports whether a policy restricts a role, or a plain view reads a relation that
// the role may not.
func hidesRowsFrom(s *Snapshot, role string) bool {
	r := &entries.Readers{Catalog: s.Catalog, Grants: s.Reader(units.KindAuth)}
	return slices.ContainsFunc(s.Catalog.All(), func(def *catalog.Relation) bool {
		if r.Restricting(def.ID, role) != nil {
			return true
		}
		return def.Kind == catalog.PlainView && slices.ContainsFunc(def.Uses, func(id uint32) bool {
			return r.Check(role, []plan.Reading{{Relation: id}}) != nil
		})
	})
}
