package client

import (
	"context"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
)

// Attest signs a request for an attested answer, and returns the proof file, which is not verified
// here. Unlike Client.Prove, it also works on the node of another organisation than the role's. A
// nil searchPath stands for the role's default.
func (s *Signer) Attest(ctx context.Context, sql string, searchPath []string) ([]byte, error) {
	if !s.rules.Supports(feature.Attestations) {
		return nil, refusal(tx.RejectSQL("0A000", "attested answers need protocol version 5"))
	}
	ops := []*weirv1.Operation{tx.StatementAlong(tx.AttestationMarker+sql, searchPath)}
	for work := s.callWork; ; {
		if err := s.refresh(ctx); err != nil {
			return nil, err
		}
		raw, err := s.sign(ctx, body{ops: ops, work: work})
		if err != nil {
			return nil, refusal(err)
		}
		o, err := s.client.SendCall(ctx, raw, true)
		if err == nil {
			return o.Proof, nil
		}
		if codeOf(err) != tx.CodeBlockWork || !tx.DeclareMore(&work, maxCallWork) {
			return nil, err
		}
	}
}
