package chaos

import (
	"context"
	"crypto"
	crand "crypto/rand"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgtype"

	"weir/app/tx"
	weir "weir/client"
	"weir/node/setup"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/row"
	"weir/testnet"
)

const (
	// A request has about 64 KiB that do not compress.
	requestRows, fillerBytes = 500, 128
	// fillerSets is large and odd, so that a gateway hardly ever combines two requests with the same
	// fillers, which would compress.
	fillerSets = 251
	// validBlocks is how long a prepared request is valid.
	validBlocks = 900
)

// requests prepares requests in advance, so that producers leave the processors to the nodes.
// Requests share their fillers, so that a long run needs little memory.
type requests struct {
	fillers [fillerSets][][]byte
	arrays  [fillerSets][]byte // the fillers as a binary bytea[]

	api    *weir.Client
	key    crypto.Signer
	domain tx.Domain
	schema *weir.Schema

	until  uint64
	signed map[int64][2][]byte // by request: its own beginning, and an end that it shares
}

func newRequests(ctx context.Context, net *testnet.Network) (*requests, error) {
	key, err := weir.HomeKeys(net.Dir).Load(setup.OwnerKey)
	if err != nil {
		return nil, err
	}
	q := &requests{key: key.Signer(ctx)}
	if q.api, err = weir.New(net.URLs()...); err != nil {
		return nil, err
	}
	defer q.api.Close()
	rel, err := q.api.Relation(ctx, "flood")
	if err == nil {
		q.schema, err = weir.NewSchema(rel)
	}
	for i := 0; i < fillerSets && err == nil; i++ {
		random := make([]byte, requestRows*fillerBytes)
		_, _ = crand.Read(random) // never fails
		q.fillers[i] = slices.Collect(slices.Chunk(random, fillerBytes))
		q.arrays[i], err = pgtype.NewMap().Encode(pgtype.ByteaArrayOID, pgtype.BinaryFormatCode,
			q.fillers[i], nil)
	}
	return q, err
}

// isSigned reports whether a request is a signed batch. The others are SQL inserts.
func isSigned(request int64) bool { return request%2 == 1 }

// prepare signs the batches among n requests from first. No request may be under way.
func (q *requests) prepare(ctx context.Context, first int64, n int) error {
	defer q.api.Close()
	st, err := q.api.Status(ctx)
	if err != nil {
		return err
	}
	q.domain = tx.Domain{ChainID: st.ChainID, GenesisHash: [tx.HashSize]byte(st.GenesisHash)}
	q.until, q.signed = uint64(st.Height+validBlocks), map[int64][2][]byte{}
	var ends [fillerSets][]byte
	for request := first; request < first+int64(n); request++ {
		if !isSigned(request) {
			continue
		}
		raw, err := q.sign(request)
		if err != nil {
			return err
		}
		own, end := len(raw)-requestRows*fillerBytes, &ends[request%fillerSets]
		if !slices.Equal(*end, raw[own:]) {
			*end = raw[own:]
		}
		q.signed[request] = [2][]byte{slices.Clone(raw[:own]), *end}
	}
	return nil
}

// sign returns a request as the first batch of its own lane, so that it depends on no other.
func (q *requests) sign(request int64) ([]byte, error) {
	cols := q.schema.NewColumns(requestRows)
	for _, filler := range q.fillers[request%fillerSets] {
		cols[0].AppendInt(request)
		cols[1].AppendInt(int64(filler[0]))
		cols[2].AppendBytes(filler)
	}
	spec := tx.Spec{
		Relation: q.schema.Relation.ID, SchemaVersion: q.schema.Relation.Version,
		Writer: fmt.Sprint("flood", request), FirstSeq: 1, Rows: requestRows,
		Payload: row.EncodePayload(cols, requestRows),
	}
	return tx.SignWith(q.key, q.domain, &weirv1.Header{
		Role: setup.OwnerRole, ValidUntil: q.until, Nonce: uint64(request),
		Operations: []*weirv1.Operation{tx.AppendOp(spec)},
	}, [][]byte{spec.Payload})
}

// batch returns a signed request, for which it may reuse buffer. It signs one that has not been
// prepared.
func (q *requests) batch(request int64, buffer []byte) ([]byte, error) {
	if parts, ok := q.signed[request]; ok {
		return append(append(buffer[:0], parts[0]...), parts[1]...), nil
	}
	return q.sign(request)
}
