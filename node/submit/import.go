package submit

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"

	"weir/app"
	"weir/app/members"
	"weir/app/tx"
	"weir/node/session"
	"weir/node/writepath"
)

// Import submits a message of a link on behalf of an organisation, or of the node's own if that is
// empty. work is an estimate.
func (g *Gateway) Import(
	ctx context.Context, org string, relation uint32, server string, message []byte, work uint64,
) error {
	s, key := g.sub.app.Snapshot(), g.Key()
	for _, n := range members.Read(s, &members.Nodes) {
		if n[members.NodeKey].S != hex.EncodeToString(key[:]) || g.gatewayNumber() < 0 {
			continue
		}
		w := &write{
			Request:  writepath.NewRequest[app.TxResult](session.Write{Role: cmp.Or(org, n[1].S)}),
			imported: tx.ImportOp(relation, server, message), message: message,
			work: min(work, s.TxLimits().Work/2),
		}
		go g.sendAlone(w)
		_, err := w.Await(ctx, g.ctx.Done())
		return err
	}
	return errors.New("the network does not know this node: register it with weir org register")
}
