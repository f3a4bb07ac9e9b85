package link

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"weir/app/tx"
	"weir/ledger/comet"
)

// The reasons for freezing a server.
const (
	Forked  = "its validators signed conflicting headers"
	Expired = "no header arrived for 14 days"
)

// The work of verifying a signature, and of checking and hashing a stored validator.
const voteWork, validatorWork = 80, 4

// Expired reports whether the server's validators can no longer be trusted at a block time.
func (s *Server) Expired(now int64) bool {
	return s.Database == "" && s.Anchor != nil && s.Anchor.Header.Time.Micros() < now-TrustPeriod
}

// verifyHeaders verifies the final header of a message, and advances or freezes the server.
func (i *Import) verifyHeaders(m *Message) error {
	s, final := i.Server, &m.Chain.Final.Header
	if s.Database != "" {
		return i.verifyDatabaseHeader(m)
	}
	if err := i.chargeVotes(m); err != nil {
		return err
	}
	if final.Height <= s.Since {
		return fmt.Errorf("the headers do not lead on from header %d, which the server trusts", s.Since)
	}
	if s.Anchor == nil {
		if m.Chain.Anchor == nil ||
			!(&comet.Root{Height: s.Height, Hash: s.Hash}).Names(&m.Chain.Anchor.Header) {
			return fmt.Errorf("the headers do not start at the trusted header %d:%s", s.Height, s.Hash)
		}
		s.Anchor = m.Chain.Anchor // Chain.Verify checks its validators
		if s.Expired(i.Now) {
			return errors.New("the trusted header is older than 14 days: set a newer one with ALTER SERVER")
		}
	} else if i.contradictsAnchor(&m.Chain.Final) {
		s.Frozen = Forked
		return nil
	}
	newest, err := i.verifyChain(m.Chain)
	switch {
	case err != nil:
		return err
	case m.Conflict != nil:
		if other := &m.Conflict.Header; other.Height != final.Height || other.Hash() == final.Hash() {
			return errors.New("the two headers do not conflict")
		}
		s.Frozen = Forked
		return comet.VerifySigned(m.Conflict, final.ChainID, newest.Next)
	case final.Time.Micros() > i.Now+MaxAhead:
		return i.tooEarly(final)
	case final.Time.Micros() < i.Now-TrustPeriod:
		return fmt.Errorf("header %d is older than the trust period of 14 days", final.Height)
	}
	if final.Height > s.Height && bytes.Equal(final.ValidatorsHash, final.NextValidatorsHash) {
		newest = &comet.Anchor{Header: *final, Next: newest.Next}
	}
	s.Anchor, s.Height, s.Hash = newest, newest.Header.Height, newest.Header.Hash()
	if s.Expired(i.Now) {
		return errors.New("the headers end at a validator set that is older than the trust period")
	}
	return nil
}

func (i *Import) tooEarly(h *comet.Header) error {
	return tx.Rejectf(tx.CodeImportEarly, "header %d of %q is more than %d s ahead of block time",
		h.Height, i.Server.Name, MaxAhead/1_000_000)
}

func (i *Import) chargeVotes(m *Message) error {
	votes := len(m.Chain.Final.Commit.Signatures)
	if m.Conflict != nil {
		votes += len(m.Conflict.Commit.Signatures)
	}
	for k := range m.Chain.Links {
		l := &m.Chain.Links[k]
		votes += max(len(l.Commit.Signatures), len(l.Next))
	}
	if len(m.Chain.Links) > MaxChanges || votes > MaxVotes ||
		m.Chain.Anchor != nil && len(m.Chain.Anchor.Next) > MaxVotes {
		return fmt.Errorf("a message can have at most %d changes of validators and %d votes",
			MaxChanges, MaxVotes)
	}
	if i.Budget.Charge(int64(votes*voteWork), 0); i.Server.Anchor != nil {
		i.Budget.Charge(int64(len(i.Server.Anchor.Next)*validatorWork), 0)
	}
	return nil
}

// isInChain reports whether a header can be in one chain with the trusted one. Times increase
// strictly with heights.
func (s *Server) isInChain(h *comet.Header) bool {
	a := &s.Anchor.Header
	return h.Height == a.Height && h.Hash() == s.Hash ||
		h.Height > a.Height && h.Time.After(a.Time) || h.Height < a.Height && a.Time.After(h.Time)
}

// contradictsAnchor reports whether the trusted validators have signed a header of another chain.
func (i *Import) contradictsAnchor(sh *comet.SignedHeader) bool {
	a := &i.Server.Anchor.Header
	if i.Server.isInChain(&sh.Header) {
		return false
	}
	i.Budget.Charge(int64(len(sh.Commit.Signatures)*voteWork), 0)
	return comet.VerifySigned(sh, a.ChainID, i.Server.Anchor.Next) == nil
}

// verifyChain verifies a chain from the server's header on, and returns the last anchor before its
// final header. That header may be an older one, because the links of a server race each other.
func (i *Import) verifyChain(c comet.Chain) (*comet.Anchor, error) {
	s := i.Server
	if c.Final.Header.Height <= s.Height {
		if hash := c.Final.Header.Hash(); hash == s.Hash || hash == i.Link.Header {
			return s.Anchor, nil
		}
		return s.Anchor, comet.VerifySigned(&c.Final, s.Anchor.Header.ChainID, s.Anchor.Next)
	}
	c.Anchor = s.Anchor
	c.Links = slices.DeleteFunc(slices.Clone(c.Links), func(l comet.Link) bool {
		return l.Header.Height <= s.Height
	})
	_, err := c.Verify(&comet.Root{Height: s.Height, Hash: s.Hash})
	if err != nil || len(c.Links) == 0 {
		return s.Anchor, err
	}
	last := &c.Links[len(c.Links)-1]
	return &comet.Anchor{Header: last.Header, Next: last.Next}, nil
}
