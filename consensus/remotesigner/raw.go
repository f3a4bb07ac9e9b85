package remotesigner

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// SignRawBytes is Celestia's extension of the protocol, which tmkms 0.15 implements. CometBFT has
// no types for it. The signer adds rawPrefix, so the result is never the signature of a vote.
const (
	rawPrefix        = "COMET::RAW_BYTES::SIGN"
	rawUniqueID      = "weir"
	rawRequestField  = 9
	rawResponseField = 10
)

// RawSignBytes returns the bytes that a signer signs for SignRaw.
func RawSignBytes(chainID string, message []byte) []byte {
	return protowire.AppendBytes([]byte(rawPrefix), rawRequest(chainID, message))
}

// SignRaw returns the signature of RawSignBytes.
func (s *Session) SignRaw(message []byte) ([]byte, error) {
	response, err := s.exchange(appendField(nil, rawRequestField, rawRequest(s.conf.ChainID, message)))
	if err != nil {
		return nil, err
	}
	signature := firstField(firstField(response, rawResponseField), 1)
	if signature == nil {
		return nil, errors.New("it does not support SignRawBytes")
	}
	if err := s.verify(RawSignBytes(s.conf.ChainID, message), signature); err != nil {
		return nil, err
	}
	return signature, nil
}

func rawRequest(chainID string, message []byte) []byte {
	b := appendField(nil, 1, []byte(chainID))
	return appendField(appendField(b, 2, message), 3, []byte(rawUniqueID))
}

func appendField(b []byte, number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), value)
}

// firstField returns the bytes of a message's first field, or nil unless it has the given number.
func firstField(b []byte, want protowire.Number) []byte {
	number, kind, n := protowire.ConsumeTag(b)
	if n < 0 || number != want || kind != protowire.BytesType {
		return nil
	}
	value, _ := protowire.ConsumeBytes(b[n:])
	return value
}
