package abcisim

import (
	"math"
	"math/rand/v2"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"weir/consensus/simulator"
)

// route is the packets of one kind from one replica to another.
type route struct {
	from, to *replica
	kind     string
}

// corrupt returns what a faulty replica sends in the place of its packets. For the whole run, it
// withholds some routes, such as that of the transactions to which its compact blocks refer, and
// changes all packets of others in the same way, or claims a greater height. Elsewhere it changes a
// few packets, and repeats old ones.
func (c *cluster) corrupt(
	from, to *replica, s *stream, packets []simulator.Packet,
) (out []simulator.Packet) {
	for _, p := range packets {
		habit, known := c.habits[route{from, to, p.Kind}]
		if !known {
			habit = c.rng.Uint64()
			c.habits[route{from, to, p.Kind}] = habit
		}
		switch k := c.rng.IntN(200); {
		case habit%16 < 2:
			c.counts["withheld packets"]++
			continue
		case habit%16 == 2:
			c.counts["corrupt packets"]++
			p.Bytes = mutateMessage(rand.New(rand.NewPCG(habit, 0)), p.Bytes)
		case habit%16 < 10 && reportsHeight[p.Kind]:
			c.counts["corrupt packets"]++
			p.Bytes = overstateHeight(p.Bytes, []uint64{1, 2, 1000, 1 << 40}[habit>>8%4])
		case k < 4 || k < 40 && (!known || p.Kind == "blocksync.BlockResponse"): // these are rare
			c.counts["corrupt packets"]++
			changed := p
			changed.Bytes = mutateMessage(c.rng, p.Bytes)
			if out = append(out, changed); k%2 == 0 {
				continue
			}
		case k < 8:
			s.previous = append(s.previous, p)
		case k < 12 && len(s.previous) > 0:
			out = append(out, s.previous[c.rng.IntN(len(s.previous))])
		}
		out = append(out, p)
	}
	return out
}

// reportsHeight has the kinds of packets from which a node learns how far a peer is.
var reportsHeight = map[string]bool{
	"blocksync.StatusResponse": true, "consensus.NewRoundStep": true,
}

// overstateHeight adds to the first field of a wrapped message.
func overstateHeight(message []byte, by uint64) []byte {
	_, _, tag := protowire.ConsumeTag(message)
	inner, _ := protowire.ConsumeBytes(message[tag:])
	var height uint64
	if len(inner) > 0 && inner[0] == 1<<3 { // 0 is omitted
		var n int
		height, n = protowire.ConsumeVarint(inner[1:])
		inner = inner[1+n:]
	}
	inner = append(protowire.AppendVarint([]byte{1 << 3}, height+by), inner...)
	return protowire.AppendBytes(slices.Clone(message[:tag]), inner)
}

// mutateMessage changes, repeats or removes one field of a protobuf message, at any depth. Other
// bytes are truncated, or have one of them changed.
func mutateMessage(r *rand.Rand, message []byte) []byte {
	var fields [][]byte
	for rest := message; len(rest) > 0; rest = rest[len(fields[len(fields)-1]):] {
		_, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			return mutateBytes(r, message)
		}
		fields = append(fields, rest[:n])
	}
	if len(fields) == 0 {
		return []byte{byte(r.Uint32())}
	}
	i := r.IntN(len(fields))
	_, kind, tag := protowire.ConsumeTag(fields[i])
	head, body := slices.Clone(fields[i][:tag]), fields[i][tag:]
	switch k := r.IntN(10); {
	case k == 0:
		fields[i] = nil
	case k == 1:
		fields[i] = slices.Repeat(fields[i], 2)
	case kind == protowire.VarintType:
		v, _ := protowire.ConsumeVarint(body)
		values := []uint64{
			0, v + 1, v - 1, v + 2, v + 1000, math.MaxInt32, math.MaxUint32, math.MaxInt64, math.MaxUint64,
		}
		fields[i] = protowire.AppendVarint(head, values[r.IntN(len(values))])
	case kind == protowire.BytesType:
		inner, _ := protowire.ConsumeBytes(body)
		fields[i] = protowire.AppendBytes(head, mutateMessage(r, inner))
	default:
		fields[i] = mutateBytes(r, fields[i])
	}
	return slices.Concat(fields...)
}

func mutateBytes(r *rand.Rand, b []byte) []byte {
	b, at := slices.Clone(b), r.IntN(len(b))
	if r.IntN(4) == 0 {
		return b[:at]
	}
	b[at] ^= 1 << r.IntN(8)
	return b
}
