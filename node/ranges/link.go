package ranges

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"weir/app"
	"weir/app/link"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify/comet"
	"weir/ledger"
	"weir/stream/catalog"
)

// LinkHeaders provides the headers of link messages; see evidence.Prover.
type LinkHeaders interface {
	LinkHeaders(ctx context.Context, q *link.Request, height int64) (comet.Chain, bool, error)
}

// link returns the next message for a network that imports one of this network's relations.
func (s *Server) link(r *http.Request) (b []byte, err error) {
	defer app.Recover(&err)
	q := new(link.Request)
	if err := json.NewDecoder(io.LimitReader(r.Body, ranges.MaxRequest)).Decode(q); err != nil {
		return nil, badRequest("the request is not a JSON object that describes a link")
	}
	if q.Trust <= 0 || q.Pass < 0 || q.Base < 0 || q.Anchor && q.Pass != 0 {
		return nil, badRequest("the heights of the request are invalid")
	}
	m, err := s.Link(r.Context(), q, func(at *ledger.Version, relation uint32) error {
		return s.MayRead(r, at, relation)
	})
	if err != nil {
		return nil, err
	}
	return m.Encode(), nil
}

// Permission is Server.MayRead for one caller.
type Permission func(at *ledger.Version, relation uint32) error

// Link answers a request. Of the server's fields, it needs only App and Headers.
func (s *Server) Link(ctx context.Context, q *link.Request, mayRead Permission) (
	*link.Message, error,
) {
	q.Bytes = min(q.Bytes, ranges.MaxPiece)
	id, err := s.linkSource(q)
	if err != nil {
		return nil, err
	}
	if s.App.Snapshot().Catalog.ByID(id) != nil { // before any waiting or expensive work
		if err := mayRead(nil, id); err != nil {
			return nil, err
		}
	}
	v := s.pastVersion(mayRead, id, q.Pass)
	if v == nil {
		q.Pass = 0
	}
	ctx, cancel := context.WithTimeout(ctx, headerWait)
	defer cancel()
	chain, whole, err := s.Headers.LinkHeaders(ctx, q, q.Pass)
	if err != nil || !whole {
		return &link.Message{Chain: chain}, err
	}
	if v == nil {
		if v, err = s.App.Ledger().At(uint64(chain.Final.Header.Height - 1)); err != nil {
			return nil, err
		}
	}
	def, err := link.Definition(v, id)
	if def != nil {
		err = mayRead(v, id)
	}
	if err != nil {
		return nil, err
	}
	base := func() *ledger.Version { return s.pastVersion(mayRead, id, q.Base) }
	m, err := link.Prove(v, base, def, q)
	if err != nil {
		return nil, &api.Error{
			Status: http.StatusNotFound, SQLState: "55000", Message: "cannot prove the rows: " + err.Error(),
		}
	}
	if err := s.checkLinked(def, q, m); err != nil {
		return nil, err
	}
	m.Chain = chain
	return m, nil
}

// linkSource returns the id of the relation that a request is about.
func (s *Server) linkSource(q *link.Request) (uint32, error) {
	schema := cmp.Or(q.Schema, catalog.PublicName)
	if now := s.App.Snapshot(); now != nil && q.Source != 0 {
		return q.Source, nil
	} else if now != nil {
		id, ok := now.Catalog.SchemaNamed(schema)
		def := now.Catalog.Named(catalog.Name{Schema: id, Name: q.Name})
		if ok && def != nil && link.Importable(def) {
			return def.ID, nil
		}
	}
	return 0, &api.Error{
		Status: http.StatusNotFound, SQLState: "42P01",
		Message: fmt.Sprintf("schema %q has no stream, table or materialized view %q", schema, q.Name),
	}
}

// pastVersion returns the version that a header signs, or nil if the rows of the stored relation
// cannot be served from it to the caller.
func (s *Server) pastVersion(mayRead Permission, id uint32, header int64) *ledger.Version {
	now, led := s.App.Snapshot(), s.App.Ledger()
	def := now.Catalog.ByID(id)
	// A private database has the header after its newest block.
	if header < 2 || header > now.Height()+1 || def == nil || !def.Stored() {
		return nil
	}
	if !led.Near(uint64(header - 1)) {
		if s.past.acquire() != nil {
			return nil
		}
		defer s.past.release()
	}
	v, err := led.At(uint64(header - 1))
	if err == nil && v.Keeps(units.RowsOf(def)) && mayRead(v, id) == nil &&
		s.App.CheckNotErased(def, v) == nil {
		return v
	}
	return nil
}
