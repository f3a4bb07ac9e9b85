package ranges

import (
	"bytes"

	"weir/app"
	"weir/app/blind"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
)

// blinded is the rule for a blinded tree. For a caller who may read all rows, it changes the
// request to the relation's ordinary tree, in which any key can be proven.
func (c *check) blinded(t *ranges.Tree) error {
	then, err := c.App.SnapshotAt(c.q.Height)
	if err != nil {
		return err
	}
	def := relationOf(then.Catalog, t.Unit)
	if def == nil || def.Blinding() == 0 || units.Blinded(def) != t.Unit || c.q.Further > 0 {
		return badRequest("a blinded tree must be requested for one height, at which it exists")
	}
	if err := c.checkRemoved(def); err != nil {
		return err
	}
	denied := c.mayReadRows(def, units.RowsOf(def))
	if denied == nil {
		t.Unit = units.RowsOf(def)
		return nil
	}
	if c.unchanged(t.Unit) {
		then = c.App.Snapshot()
	}
	key, err := c.OwnKey(c.r, then, def)
	if err != nil {
		return err
	}
	if blind.Empty(t.Lo, t.Hi) || bytes.Equal(blind.GroupOfRange(def, t.Lo, t.Hi), blind.Group(key)) {
		return nil
	}
	return denied
}

// blinded proves a key range in a blinded tree, or as much of it as fits. It makes no difference
// proof, which could include the changes of neighbours.
func (p *prover) blinded(q *ranges.Tree) (*ranges.Part, error) {
	then, err := p.at(int64(p.v.Height()))
	if err != nil {
		return nil, err
	}
	def := relationOf(then.Catalog, q.Unit)
	if !p.v.Keeps(q.Unit) || !p.v.Keeps(app.RowsUnitOf(def)) {
		return &ranges.Part{Kind: ranges.Gone}, nil
	}
	if blind.Empty(q.Lo, q.Hi) { // its bounds have not been checked
		return &ranges.Part{Kind: ranges.Blinded, End: q.Hi}, nil
	}
	lo, hi, end := p.fit(app.RowsUnitOf(def), q)
	b, err := then.ProveBlinded(def, lo, hi)
	if rej := tx.AsReject(err); rej != nil {
		err = &api.Error{SQLState: rej.SQLState, Message: rej.Message, Hint: rej.Hint}
	}
	return &ranges.Part{Kind: ranges.Blinded, End: end, Proof: b}, err
}
