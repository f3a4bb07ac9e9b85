package node

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"weir/app"
	"weir/app/members"
	"weir/node/monitor"
	"weir/node/session"
	"weir/protocol/feature"
	"weir/stream/value"
)

// health returns the sources from which the health checks report on the node and its network.
func (n *assembly) health() *monitor.Node {
	return &monitor.Node{
		ChainID: n.gen.Domain.ChainID, Attendance: n.chain.Attendance(), Store: n.kv.Failure,
		Joining: func() string {
			st, err := n.chain.Status()
			switch j := st.Joining; {
			case err != nil || j.Chunks == 0 && j.Waits == "":
				return ""
			case j.Waits != "":
				return "This node is joining, and waits for " + j.Waits + "."
			default:
				return fmt.Sprintf("This node is joining: it has %d of %d chunks of a snapshot.",
					j.Applied, j.Chunks)
			}
		},
		Block: func() (int64, time.Time) {
			s := n.app.Snapshot()
			if s == nil {
				return 0, time.Time{}
			}
			return s.Height(), time.UnixMicro(s.TimeMicros)
		},
		Members: func() map[[20]byte]monitor.Member {
			return validators(n.sessions, n.gen.Founders, n.app.Snapshot())
		},
	}
}

// validators returns the validators by consensus address. It starts with those of the genesis file
// and adds those of weir_validators, if the protocol version has that table.
func validators(
	reads *session.Sessions, founders []members.Founder, s *app.Snapshot,
) map[[20]byte]monitor.Member {
	list := map[[20]byte]monitor.Member{}
	for _, f := range founders {
		hash := sha256.Sum256(f.Key[:]) // a CometBFT address is a prefix of the key's hash
		list[[20]byte(hash[:20])] = monitor.Member{Node: f.Node}
	}
	if s == nil || !s.Rules().Supports(feature.Members) {
		return list
	}
	rows, err := reads.Read(context.Background(),
		"SELECT validator, coalesce(node, ''), org FROM public.weir_validators")
	if err != nil {
		return list
	}
	text := func(c, i int) string { return string(value.AppendText(nil, rows.Cols[c].Datum(i))) }
	for i := range rows.Len {
		if b, err := hex.DecodeString(text(0, i)); err == nil && len(b) == 20 {
			list[[20]byte(b)] = monitor.Member{Node: text(1, i), Organisation: text(2, i)}
		}
	}
	return list
}
