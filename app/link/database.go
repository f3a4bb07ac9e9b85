package link

import (
	"errors"
	"fmt"

	"weir/internal/txt"
	"weir/ledger/comet"
	"weir/stream/catalog"
)

// This file has what differs for a server that is a database of the same network. The network says
// who signs for it, so no chain of validators is followed, and nothing expires.

// OwnerLeft is the reason for freezing such a server when nobody can relay for it any more.
const OwnerLeft = "its owner has left"

// Stall is a message by which the organisation of a server's owner pauses a link. A database that
// does not change makes no headers, so only its relay can tell that a link has fallen behind.
type Stall byte

// The reasons for a Stall.
const (
	Unsigned Stall = iota
	Unreadable
)

const stallFormat = 2

var stallDetails = [...]string{
	Unsigned:   "the source has changes that too few of its members have signed",
	Unreadable: "the source is gone, or the owner of the server may not read it",
}

// Encode returns the message.
func (s Stall) Encode() []byte { return []byte{stallFormat, byte(s)} }

// stallOf returns the obstacle that a Stall reports, or nil for any other message.
func (i *Import) stallOf(message []byte) error {
	if i.Server.Database == "" || len(message) != 2 || message[0] != stallFormat ||
		int(message[1]) >= len(stallDetails) {
		return nil
	}
	return obstacle(stallDetails[message[1]])
}

// MaxAge returns how old the header of a link's last complete import may be, or 0 for any age. By
// default a database need not make headers only to show that it is running.
func (s *Server) MaxAge(target *catalog.Relation) int64 {
	if s.Database != "" && target.Options.Get(catalog.OptionMaxLag) == "" {
		return 0
	}
	return target.MaxLag()
}

// verifyDatabaseHeader is verifyHeaders for a database. Only its present signers count, so a key
// that has been replaced signs nothing more, whatever time it claims.
func (i *Import) verifyDatabaseHeader(m *Message) error {
	s, final := i.Server, &m.Chain.Final.Header
	if m.Chain.Anchor != nil || len(m.Chain.Links) > 0 || m.Conflict != nil {
		return errors.New("a message from a database has only one header")
	}
	votes := len(m.Chain.Final.Commit.Signatures)
	i.Budget.Charge(int64(votes*(voteWork+validatorWork)), 0)
	if !i.Trial && final.Hash() != i.Link.Header { // a pass can outlast the signers of its header
		if err := comet.VerifySigned(&m.Chain.Final, i.ChainID, i.Signers); err != nil {
			return fmt.Errorf("the header is not from the present signers of %s: %w",
				txt.Quote(s.Database), err)
		}
	}
	if final.Time.Micros() > i.Now+MaxAhead {
		return i.tooEarly(final)
	}
	if s.Anchor != nil && !s.isInChain(final) {
		s.Frozen = Forked
	} else if final.Height > s.Height {
		s.Anchor, s.Height, s.Hash = &comet.Anchor{Header: *final}, final.Height, final.Hash()
	}
	return nil
}
