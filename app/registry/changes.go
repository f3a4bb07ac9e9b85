package registry

import (
	"encoding/binary"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/internal/canon"
)

// Change is what a role, a key of a role or a gateway key has become in a block of the network.
type Change struct {
	auth.Subject
	Org     string // of the role or the node
	Removed bool
	Stolen  bool // the key was removed as stolen

	Rights auth.Rights // of the role; auth.Admin for an admin key
	Names  []string    // the gateways of the role, the writers of the key, or the node
	Number uint32      // of the node

	RowsPerMinute uint64
	StampBits     uint8
}

// AllNodes is the organisation under which the changes of gateway keys are recorded. Every database
// needs them all, since a role can name any node as its gateway.
const AllNodes = ""

func changePrefix(org string, height int64) []byte {
	return binary.BigEndian.AppendUint64(orgPrefix(kindChange, org), uint64(height))
}

// Record stores a change of the block at a height.
func (r Registry) Record(height int64, c *Change) {
	org := c.Org
	if c.Role == "" {
		org = AllNodes
	}
	b := canon.AppendBool(canon.AppendBool(canon.AppendString(nil, c.Org), c.Removed), c.Stolen)
	b = canon.AppendU32(appendNames(append(b, byte(c.Rights)), c.Names), c.Number)
	b = append(canon.AppendUvarint(b, c.RowsPerMinute), c.StampBits)
	r.Set(append(canon.AppendString(changePrefix(org, height), c.Role), c.Key[:]...), b)
}

// Changes returns the last change of each subject of an organisation in the blocks (after,
// through]. A role comes before its keys.
func (r Registry) Changes(org string, after, through int64) []Change {
	from, last := changePrefix(org, after+1), map[string]Change{}
	r.Scan(from, changePrefix(org, through+1), func(k, value []byte) bool {
		subject, in := canon.NewReader(k[len(from):]), canon.NewReader(value)
		c := Change{
			Org: in.String(), Removed: in.Bool(), Stolen: in.Bool(), Rights: auth.Rights(in.Byte()),
			Names: readNames(in), Number: in.U32(), RowsPerMinute: in.Uvarint(), StampBits: in.Byte(),
		}
		c.Role = subject.String()
		copy(c.Key[:], subject.Take(len(c.Key)))
		mustClose(in)
		last[string(k[len(from):])] = c
		return true
	})
	var list []Change
	for _, subject := range slices.Sorted(maps.Keys(last)) {
		list = append(list, last[subject])
	}
	return list
}

// MaskKey is where a private database has News.Mask in its unit of secrets. That masks the top
// tree, so the hashes in a proof or an import confirm no guess of another relation.
const MaskKey = "\x01"

// News is what a block of a private database learns from its network.
type News struct {
	Name string
	Roster
	Changes []Change
	// Registry is for the links of the block to other databases.
	Registry *AsOf
	// Mask is a secret of the members, or nil while the epoch has no key. See MaskKey.
	Mask []byte
}
