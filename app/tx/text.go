package tx

import (
	"unicode/utf8"

	"weir/app/zstd"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
)

// Pack compresses the statement texts of a header together, if the rules allow it and it saves
// enough. The statements of a driver's batch are nearly identical.
func Pack(h *weirv1.Header, lim Limits) {
	var all []byte
	for _, op := range h.GetOperations() {
		all = append(all, op.GetStatement().GetSql()...)
	}
	if !lim.Rules.Supports(feature.PackedStatements) || len(all) > lim.TextBytes ||
		asksAttestation(h, lim) {
		return
	}
	frame := pack(all)
	// The length fields add bytes too. A text that could exceed the size of a transaction, such as a
	// large value in hexadecimal, is packed for any saving.
	if frame == nil || len(frame) > len(all)/2 && len(all) < FirstTxBytes/2 {
		return
	}
	h.Texts = frame
	for _, op := range h.GetOperations() {
		if s := op.GetStatement(); s.GetSql() != "" {
			s.Length, s.Sql = uint32(len(s.GetSql())), ""
		}
	}
}

// unpackTexts decompresses the statement texts into the header. It checks their declared size
// before allocating memory.
func (t *Tx) unpackTexts(lim Limits) *Reject {
	h, sum := t.Header, int64(0)
	for _, op := range h.GetOperations() {
		sum += int64(op.GetStatement().GetLength())
	}
	if sum > int64(lim.TextBytes) {
		return Rejectf(CodeStatementTooLong, "the SQL texts have %d bytes, more than %d", sum,
			lim.TextBytes)
	}
	if sum == 0 && len(h.GetTexts()) == 0 {
		return nil
	}
	all, err := new(zstd.Decoder).Exactly(h.GetTexts(), int(sum))
	if err != nil {
		return Rejectf(CodeBadPayload, "the SQL texts do not unpack to %d bytes: %v", sum, err)
	}
	t.Unpacked, t.texts = uint64(sum), len(all)
	rest := string(all)
	for i, op := range h.GetOperations() {
		s := op.GetStatement()
		if n := s.GetLength(); n > 0 {
			if s.GetSql() != "" {
				return Rejectf(CodeMalformed, "operation %d has two texts", i)
			}
			if s.Sql, rest = rest[:n], rest[n:]; !utf8.ValidString(s.Sql) {
				return Rejectf(CodeBadPayload, "the SQL text of operation %d is not UTF-8", i)
			}
		}
	}
	return nil
}
