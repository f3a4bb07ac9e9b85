package remotesigner

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	pv "github.com/cometbft/cometbft/proto/tendermint/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
	"google.golang.org/protobuf/encoding/protowire"
)

// maxMessageBytes is the protocol's limit for a response.
const maxMessageBytes = 10 << 10

var errUnexpected = errors.New("its response does not match the request")

// Session is one connection of a signer. Requests take turns.
type Session struct {
	conf   *Config
	voted  atomic.Int64
	broken chan struct{} // closed when err is set

	mu     sync.Mutex
	conn   net.Conn
	reader *bufio.Reader
	err    error
}

func newSession(c net.Conn, conf *Config) *Session {
	return &Session{conf: conf, conn: c, reader: bufio.NewReader(c), broken: make(chan struct{})}
}

// FirstVoted returns the height of the first vote signed in this session, or 0. A signer never goes
// back, so before this session it signed nothing above that height, for any node.
func (s *Session) FirstVoted() int64 { return s.voted.Load() }

// SignVote sets the signature of a vote. The signer may also change its timestamp, but nothing
// else.
func (s *Session) SignVote(v *cmtproto.Vote) error {
	m, err := s.call(pv.Message{Sum: &pv.Message_SignVoteRequest{
		SignVoteRequest: &pv.SignVoteRequest{Vote: v, ChainId: s.conf.ChainID},
	}})
	r := m.GetSignedVoteResponse()
	if err := failure(err, r != nil, r.GetError()); err != nil {
		return err
	}
	signed := *v
	signed.Timestamp, signed.Signature = r.Vote.Timestamp, r.Vote.Signature
	if err := s.verify(types.VoteSignBytes(s.conf.ChainID, &signed), signed.Signature); err != nil {
		return err
	}
	*v = signed
	s.voted.CompareAndSwap(0, v.Height)
	return nil
}

// SignProposal is SignVote for a proposal.
func (s *Session) SignProposal(p *cmtproto.Proposal) error {
	m, err := s.call(pv.Message{Sum: &pv.Message_SignProposalRequest{
		SignProposalRequest: &pv.SignProposalRequest{Proposal: p, ChainId: s.conf.ChainID},
	}})
	r := m.GetSignedProposalResponse()
	if err := failure(err, r != nil, r.GetError()); err != nil {
		return err
	}
	signed := *p
	signed.Timestamp, signed.Signature = r.Proposal.Timestamp, r.Proposal.Signature
	err = s.verify(types.ProposalSignBytes(s.conf.ChainID, &signed), signed.Signature)
	if err == nil {
		*p = signed
	}
	return err
}

func (s *Session) verify(message, signature []byte) error {
	if !s.conf.Key.VerifySignature(message, signature) {
		return fmt.Errorf("its signature is not valid for the validator's key %x", s.conf.Key.Bytes())
	}
	return nil
}

func (s *Session) checkKey() error {
	m, err := s.call(pv.Message{Sum: &pv.Message_PubKeyRequest{
		PubKeyRequest: &pv.PubKeyRequest{ChainId: s.conf.ChainID},
	}})
	r := m.GetPubKeyResponse()
	if err := failure(err, r != nil, r.GetError()); err != nil {
		return fmt.Errorf("it connected, but gave no key (check that it expects this node and chain "+
			"%s): %w", s.conf.ChainID, err)
	}
	if key := r.PubKey.GetEd25519(); !s.conf.Key.Equals(ed25519.PubKey(key)) {
		return fmt.Errorf("it answers for another key, %.32x, but the validator's is %x", key,
			s.conf.Key.Bytes())
	}
	return nil
}

func (s *Session) ping() error {
	m, err := s.call(pv.Message{Sum: &pv.Message_PingRequest{PingRequest: &pv.PingRequest{}}})
	return failure(err, m.GetPingResponse() != nil, nil)
}

// failure returns why a call has no result, or nil.
func failure(err error, answered bool, refusal *pv.RemoteSignerError) error {
	switch {
	case err != nil:
		return err
	case !answered:
		return errUnexpected
	case refusal != nil:
		return fmt.Errorf("it refuses: %.200q", refusal.Description)
	}
	return nil
}

func (s *Session) call(request pv.Message) (response pv.Message, err error) {
	b, err := request.Marshal()
	if err == nil {
		b, err = s.exchange(b)
	}
	if err == nil && response.Unmarshal(b) != nil {
		err = errUnexpected
	}
	return response, err
}

// exchange sends a message and reads one. A failure ends the session, because a late response would
// be taken for the next.
func (s *Session) exchange(request []byte) (response []byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return nil, s.err
	}
	if err = s.conn.SetDeadline(time.Now().Add(s.conf.timeout)); err == nil {
		_, err = s.conn.Write(protowire.AppendBytes(nil, request))
	}
	if err == nil {
		response, err = readMessage(s.reader)
	}
	_, network := errors.AsType[*net.OpError](err)
	switch {
	case err == nil:
		return response, nil
	case errors.Is(err, os.ErrDeadlineExceeded):
		s.err = fmt.Errorf("it did not answer within the fixed limit of %v", s.conf.timeout)
	case network || errors.Is(err, io.EOF):
		s.err = errors.New("it has closed the connection")
	default:
		s.err = err
	}
	close(s.broken)
	return nil, s.err
}

func readMessage(r *bufio.Reader) ([]byte, error) {
	n, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, err
	}
	if n > maxMessageBytes {
		return nil, fmt.Errorf("its response exceeds the fixed limit of %d bytes", maxMessageBytes)
	}
	b := make([]byte, n)
	_, err = io.ReadFull(r, b)
	return b, err
}
