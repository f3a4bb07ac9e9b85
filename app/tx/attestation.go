package tx

import (
	"bytes"
	"strings"

	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
)

// AttestationMarker begins the only statement of a request for an attested answer.
const AttestationMarker = "/* weir:attest */ "

// Attested is the result of such a request. See docs/spec/attestations.md.
type Attested struct {
	Salt, Digest [HashSize]byte
	Document     []byte // only on a node whose client is waiting for it
}

// asksAttestation reports whether a header is that of a request. To older protocol versions the
// marker is only a comment.
func asksAttestation(h *weirv1.Header, lim Limits) bool {
	ops := h.GetOperations()
	return lim.Rules.Supports(feature.Attestations) &&
		len(ops) == 1 && !h.GetGroup() && len(h.GetTexts()) == 0 &&
		strings.HasPrefix(ops[0].GetStatement().GetSql(), AttestationMarker)
}

// markerWithin is more than the bytes of a request up to the end of its marker.
const markerWithin = 256

// MayAskAttestation is false for nearly all transactions that are not requests, without decoding.
func MayAskAttestation(raw []byte) bool {
	return bytes.Contains(raw[:min(len(raw), markerWithin)], []byte(AttestationMarker))
}
