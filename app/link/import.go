package link

import (
	"bytes"
	"errors"
	"fmt"

	"weir/app/tx"
	"weir/app/units"
	"weir/ledger/comet"
	"weir/ledger/proof"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Import verifies one message for a link. Verify updates Server, Link and Position, and sets the
// rows. The caller stores all of them, or nothing.
type Import struct {
	Target   *catalog.Relation
	Server   *Server
	Link     *Link
	Position Position
	Now      int64          // block time
	Budget   *batch.Budget  // nil, or one that aborts when it is exhausted
	Rules    protocol.Rules // of the importing network

	// ChainID and Signers are those that the network has now for the server's database, if it has one.
	// A relay sets Trial instead, to learn whether a header brings anything before it asks for
	// signatures.
	ChainID string
	Signers comet.Set
	Trial   bool

	// Columns holds the new rows, in the visible columns of Target.
	Columns []*value.Vec
	// For a table, Added describes each of these rows, and Removed the rows to delete.
	Added, Removed []Origin

	system, origins Reader
	old             struct {
		server   Server
		link     Link
		position Position
	}
}

// Begin loads the state of a link. target may be nil.
func Begin(read func(proof.Unit) Reader, target *catalog.Relation, server string, now int64) (
	*Import, *tx.Reject,
) {
	if target == nil {
		return nil, tx.Rejectf(tx.CodeUnknownRelation, "the relation of the import does not exist")
	}
	system := read(units.System(units.KindLinks))
	i := &Import{Target: target, Now: now, Link: Load(system, target.ID, server)}
	if i.Link == nil || i.Link.State == Dropped {
		return nil, tx.Rejectf(tx.CodeImport, "%q does not import from %q", target.Name, server)
	}
	if i.Server = LoadServer(system, server); i.Server.Frozen != "" {
		rej := tx.Rejectf(tx.CodeImport, "server %q is frozen: %s", server, i.Server.Frozen)
		rej.Hint = "Choose a header to trust with ALTER SERVER ... OPTIONS (SET trust 'HEIGHT:HASH')."
		if i.Server.Database != "" {
			rej.Hint = "Continue with ALTER SERVER ... OPTIONS (SET database 'NAME')."
		}
		return nil, rej
	}
	i.system, i.origins = system, read(Unit(target.ID))
	i.Position = LoadPosition(i.origins, server)
	i.old.server, i.old.link, i.old.position = *i.Server, *i.Link, i.Position
	return i, nil
}

// obstacle is a proven reason to pause a link. Its text is replicated state.
type obstacle string

func (o obstacle) Error() string { return string(o) }

// bytesPerUnit is the size of proof that can be decoded and hashed for one unit of work.
const bytesPerUnit = 16

// Verify verifies an encoded message. Any message freezes a server that has expired.
func (i *Import) Verify(message []byte) *tx.Reject {
	if i.Server.Expired(i.Now) {
		i.Server.Frozen = Expired
		return nil
	}
	i.Budget.Charge(int64(len(message)/bytesPerUnit), 0)
	err := i.verifyMessage(message)
	if o, ok := errors.AsType[obstacle](err); ok {
		i.Pause(string(o))
		err = nil
	}
	if err == nil && !i.Significant() && i.Server.Height == i.old.server.Height &&
		i.Link.Height == i.old.link.Height && !i.Trial {
		err = errors.New("it contains nothing new")
	}
	if rej := tx.AsReject(err); rej != nil || err == nil {
		return rej
	}
	return tx.Rejectf(tx.CodeImport, "cannot import from %q: %v", i.Server.Name, err)
}

func (i *Import) verifyMessage(message []byte) error {
	if stall := i.stallOf(message); stall != nil {
		return stall
	}
	m, err := Decode(message)
	if err == nil {
		err = i.verifyHeaders(m)
	}
	if err == nil && m.Source != 0 && i.Server.Frozen == "" {
		err = i.verifyState(m)
	}
	return err
}

// firstVersion is the oldest protocol version of a source. The newest is the importer's own.
const firstVersion = 2

func (i *Import) verifyState(m *Message) error {
	h, l := &m.Chain.Final.Header, i.Link
	switch hash := h.Hash(); {
	case m.Limit == 0 || m.Limit > MaxRows:
		return fmt.Errorf("the limit on rows must be between 1 and %d", MaxRows)
	case h.Height < l.Height:
		return i.verifyOvertaken(m)
	case h.Height == l.Height && hash != l.Header:
		i.Server.Frozen = Forked
		return nil
	case l.Source == 0 && i.Server.Database == "" && // only its owner relays for a database
		h.Time.Micros() < max(l.Named, i.Server.Anchor.Header.Time.Micros())-MaxPinLag:
		return fmt.Errorf("header %d is too old to show which relation has the linked name", h.Height)
	case h.Height > l.Height && i.InPass() && i.Now < l.Updated+PassTimeout:
		return fmt.Errorf("the table is still being copied as of header %d", l.Height)
	default:
		l.Height, l.Header, l.Time, l.Updated = h.Height, hash, h.Time.Micros(), i.Now
	}
	return i.verifyRows(m)
}

// verifyOvertaken accepts an older header only for new rows or a new watermark of a stream.
// Otherwise a relay could hold them back by being first with each header.
func (i *Import) verifyOvertaken(m *Message) error {
	l, old := i.Link, &i.old.link
	if i.Target.Kind != catalog.Stream || l.State != Active && l.State != Copying ||
		i.Position.comparing() || i.verifyRows(m) != nil ||
		i.Position.Hash == i.old.position.Hash && i.Rows() == 0 && l.Watermark == old.Watermark {
		return fmt.Errorf("header %d is older than header %d of the last import",
			m.Chain.Final.Header.Height, l.Height)
	}
	l.State, l.Detail, l.Complete, l.Updated = old.State, old.Detail, old.Complete, i.Now
	return nil
}

func (i *Import) verifyRows(m *Message) error {
	h, l := &m.Chain.Final.Header, i.Link
	if h.VersionApp < firstVersion || h.VersionApp > uint64(i.Rules.Version()) {
		return obstacle(fmt.Sprintf("the source runs protocol version %d", h.VersionApp))
	}
	src, err := i.verifySource(m)
	if err != nil {
		return err
	}
	var complete bool
	switch {
	case i.Target.Kind == catalog.Table && src.replaced:
		// The message may be a difference from the old rows, so the next one begins a full pass.
		i.Position.Key, i.Position.Base, l.State, l.Detail = nil, 0, Waiting, ""
		return nil
	case i.Target.Kind == catalog.Table:
		complete, err = i.copyTable(src, m)
	case src.def.Kind == catalog.Stream:
		complete, err = i.appendLeaves(src, m)
	default:
		complete, err = i.appendEntries(src, m)
	}
	if l.State, l.Detail = Copying, src.omissions(); complete {
		l.State, l.Complete = Active, 0
	} else if !i.Rules.Has(legacy.StaleLinksAreRead) {
		l.Complete = i.old.link.completeAt()
	}
	l.Rows += uint64(i.Rows())
	return err
}

// InPass reports whether the last import left a table between two states of its source.
func (i *Import) InPass() bool {
	return i.Target.Kind == catalog.Table && i.old.link.State == Copying
}

// Pause discards the rows and pauses the link at the message's header. A later import resumes it.
func (i *Import) Pause(reason string) {
	l := i.old.link
	if l.State != Paused && i.Rules.Supports(feature.NamedLinkProblems) {
		l.PausedAt = i.Now
	}
	l.State, l.Detail, l.Updated = Paused, reason, i.Now
	l.Height, l.Header, l.Time = i.Link.Height, i.Link.Header, i.Link.Time
	*i.Link, i.Position, i.Columns, i.Added, i.Removed = l, i.old.position, nil, nil, nil
}

// Rows returns the length of Columns.
func (i *Import) Rows() int {
	if i.Columns == nil {
		return 0
	}
	return i.Columns[0].Len()
}

// ChangesStatus reports whether the import changes Link.Imports.
func (i *Import) ChangesStatus() bool {
	l, old := i.Link, &i.old.link
	return i.Server.Frozen != "" || l.State != old.State || l.Detail != old.Detail ||
		l.Level != old.Level
}

// Significant reports whether the import brings more than a newer header of the same validators.
func (i *Import) Significant() bool {
	p, old := &i.Position, &i.old
	return i.ChangesStatus() || i.Link.Watermark != old.link.Watermark ||
		p.Hash != old.position.Hash || !bytes.Equal(p.Key, old.position.Key) ||
		p.Definition != old.position.Definition || p.Compared != old.position.Compared ||
		i.Rows()+len(i.Removed) > 0 || i.Server.Database == "" && i.changesValidators()
}

func (i *Import) changesValidators() bool {
	old := i.old.server.Anchor
	return old == nil ||
		!bytes.Equal(i.Server.Anchor.Header.NextValidatorsHash, old.Header.NextValidatorsHash)
}
