package private

import (
	"crypto/rand"
	"fmt"
	"slices"

	"weir/internal/canon"
	"weir/ledger/comet"
)

// A newcomer replays the stream from its start or its base, so each earlier member hands it the
// keys of the earlier epochs. A dishonest one could leave a key out, or give that of an entry which
// has lost the race for its epoch. The newcomer therefore waits for all of them. With the keys of
// one honest member among the candidates, it accepts the same entries as they did.

// handedKeys are the candidates for the keys of the epochs before a node's organisation joined.
type handedKeys struct {
	joined uint32
	keys   map[uint32][][]byte
}

// newcomersIn returns the organisations that join in an epoch, and the members that hand over to
// them.
func newcomersIn(src *source, e *comet.Database) (newcomers []comet.Member, earlier []string) {
	if e.Epoch == 1 {
		return nil, nil
	}
	before := src.Epoch(e.ID, e.Epoch-1)
	for _, m := range e.Members {
		if before.Member(m.Org) == nil {
			newcomers = append(newcomers, m)
		} else if !m.Observer {
			earlier = append(earlier, m.Org)
		}
	}
	return newcomers, earlier
}

// handover returns the entry that an organisation owes to the newcomers of an epoch, if any. It has
// one part of equal size for each. The follower must have entered that epoch, so that no earlier
// one can still get a key.
func (f *Follower) handover(src *source, e *comet.Database, org string) []entry {
	newcomers, earlier := newcomersIn(src, e)
	if newcomers == nil || !slices.Contains(earlier, org) {
		return nil
	}
	content := []byte{0} // an empty one could not be told from a failure to decrypt
	for epoch := uint32(1); epoch < e.Epoch; epoch++ {
		if key := f.key(epoch); key != nil {
			content = append(canon.AppendU32(content, epoch), key.secret...)
		}
	}
	var data []byte
	for _, m := range newcomers {
		data = append(data,
			encryptFor(src.Recipient(m.Signer), binding(e, kindHandover, org), content, rand.Reader)...)
	}
	return []entry{{kindHandover, e.Epoch, org, data}}
}

// handedKeys returns the candidates for the key of an epoch.
func (f *Follower) handedKeys(src *source, epoch uint32) ([][]byte, error) {
	if f.handed != nil && epoch < f.handed.joined {
		return f.handed.keys[epoch], nil
	}
	db := src.Database(f.db.Name)
	for n := epoch + 1; n <= db.Epoch; n++ {
		e := src.Epoch(db.ID, n)
		_, id := f.identityIn(src, e)
		if id == nil {
			continue
		}
		newcomers, earlier := newcomersIn(src, e)
		if !slices.ContainsFunc(newcomers, func(m comet.Member) bool { return m.Org == id.Org }) {
			break // the organisation had an earlier key, which this node lacks
		}
		keys, heard, err := readHandovers(src, e, id)
		if err != nil {
			return nil, err
		}
		// One that has left need not be waited for, as long as another has answered.
		awaited := slices.DeleteFunc(earlier, func(org string) bool {
			return heard[org] || len(heard) > 0 && !db.Has(org)
		})
		if len(awaited) > 0 {
			return nil, fmt.Errorf("%w by %q", ErrAwaitingKeys, awaited[0])
		}
		f.handed = &handedKeys{joined: n, keys: keys}
		return keys[epoch], nil
	}
	return nil, ErrNoKey
}

// readHandovers returns what the earlier members have handed to a newcomer, and who has.
func readHandovers(src *source, e *comet.Database, id *Identity) (
	keys map[uint32][][]byte, heard map[string]bool, _ error,
) {
	keys, heard = map[uint32][][]byte{}, map[string]bool{}
	newcomers, earlier := newcomersIn(src, e)
	own := slices.Index(newcomers, *e.Member(id.Org))
	for index := src.log.Size(); index > src.log.Kept().From && len(heard) < len(earlier); index-- {
		lf, err := src.leaf(index - 1)
		if err != nil || lf.Height < e.Height {
			return keys, heard, err
		}
		if heard[lf.Role] || !slices.Contains(earlier, lf.Role) {
			continue
		}
		list, err := src.entries(index - 1)
		if delete(src.decoded, index-1); err != nil {
			return nil, nil, err
		}
		for _, one := range list {
			if one.kind != kindHandover || one.epoch != e.Epoch || heard[one.org] {
				continue
			}
			size := len(one.data) / len(newcomers)
			content := id.decrypt(binding(e, kindHandover, one.org), one.data[own*size:][:size])
			if len(content) == 0 || len(content) > int(e.Epoch)*(4+keySize) {
				continue
			}
			heard[one.org] = true
			for in := canon.NewReader(content[1:]); in.Len() >= 4+keySize; {
				epoch := in.U32()
				keys[epoch] = append(keys[epoch], in.Take(keySize))
			}
		}
	}
	return keys, heard, nil
}
