package tx

import (
	"cmp"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
)

// checkHeader checks what a header says by itself, beside its operations.
func checkHeader(h *weirv1.Header, lim Limits) *Reject {
	if len(h.GetSigner()) != KeySize {
		return Rejectf(CodeMalformed, "the signer key has %d bytes, not %d",
			len(h.GetSigner()), KeySize)
	}
	if rej := checkName("role", h.GetRole(), lim); rej != nil {
		return rej
	}
	if h.GetValidUntil() == 0 {
		return Rejectf(CodeMalformed, "the header has no valid_until")
	}
	if h.GetQuota() != 0 && !lim.Rules.Supports(feature.DeclaredWork) {
		return Rejectf(CodeQuota, "the quota field is reserved and must be 0")
	}
	switch n := len(h.GetOperations()); {
	case n == 0:
		return Rejectf(CodeMalformed, "the body has no operation")
	case n > lim.Operations:
		return Rejectf(CodeTooManyOperations, "the body has %d operations, more than %d",
			n, lim.Operations)
	}
	return cmp.Or(checkSubject(h), checkGroup(h))
}

// CheckName returns a *Reject unless name may name a role or a writer: 1 to NameBytes bytes of
// UTF-8 without control characters. what is "role" or "writer" in the message.
func CheckName(what, name string, lim Limits) error {
	if rej := checkName(what, name, lim); rej != nil {
		return rej
	}
	return nil
}

func checkName(what, name string, lim Limits) *Reject {
	if len(name) == 0 || len(name) > lim.NameBytes {
		return Rejectf(CodeName, "the %s name has %d bytes, but must have 1 to %d",
			what, len(name), lim.NameBytes)
	}
	if !utf8.ValidString(name) {
		return Rejectf(CodeName, "the %s name is not UTF-8", what)
	}
	for _, r := range name {
		if r < 0x20 || r >= 0x7f && r < 0xa0 {
			return Rejectf(CodeName, "the %s name contains a control character", what)
		}
	}
	return nil
}

// ShownSize is the length of a digest of what a statement has shown.
const ShownSize = 16

func checkStatement(s *weirv1.Statement, lim Limits) *Reject {
	if n := len(s.GetSql()); n == 0 || n > lim.SQLBytes {
		return Rejectf(CodeStatementTooLong, "the SQL text has %d bytes, but must have 1 to %d",
			n, lim.SQLBytes)
	}
	if n := len(s.GetShown()); n != 0 && n != ShownSize {
		return Rejectf(CodeMalformed, "the result digest has %d bytes, not %d", n, ShownSize)
	}
	if rej := checkNumbers(s.GetNumbers()); rej != nil {
		return rej
	}
	if n := len(s.GetPath()); n > MaxPath {
		return Rejectf(CodeMalformed, "the search path has %d schemas, more than %d", n, MaxPath)
	}
	for _, name := range s.GetPath() {
		if rej := checkName("schema", name, lim); rej != nil {
			return rej
		}
	}
	return nil
}

func checkGovern(g *weirv1.Govern, lim Limits) *Reject {
	var relation uint32
	switch k := g.GetKind().(type) {
	case *weirv1.Govern_SuspendView:
		relation = k.SuspendView.GetRelation()
		if n := len(k.SuspendView.GetReason()); n > lim.ReasonBytes {
			return Rejectf(CodeMalformed, "the reason has %d bytes, more than %d",
				n, lim.ReasonBytes)
		}
	case *weirv1.Govern_ResumeView:
		relation = k.ResumeView.GetRelation()
	}
	if relation == 0 {
		return Rejectf(CodeMalformed, "the governance operation names no relation")
	}
	return nil
}

// CheckHeight returns a *Reject unless a body with this valid_until may be judged in the block
// of the given height: EXPIRED, or VALID_UNTIL_TOO_FAR.
func (t *Tx) CheckHeight(height uint64, lim Limits) error {
	until := t.Header.GetValidUntil()
	if until < height {
		return Rejectf(CodeExpired, "the transaction was valid until block %d, but this is block %d",
			until, height)
	}
	if until-height > lim.ValidUntilAhead {
		return Rejectf(CodeValidUntilTooFar,
			"valid_until is %d, which is more than %d blocks after block %d",
			until, lim.ValidUntilAhead, height)
	}
	return nil
}

// RoleOf reads the role out of the bytes of a transaction without decoding it; "" if it does not
// stand where a canonical header has it.
func RoleOf(raw []byte) string {
	const at = headerAt + 2 + KeySize // behind the key, which has a tag and a length before it
	if len(raw) < at+2 || raw[at] != 2<<3|byte(protowire.BytesType) {
		return ""
	}
	role, _ := protowire.ConsumeBytes(raw[at+1:])
	return string(role)
}

// NonceOf reads the signer and the nonce out of the bytes of a transaction without decoding it. ok
// is false if they do not stand where a canonical header has them.
func NonceOf(raw []byte) (signer [KeySize]byte, nonce uint64, ok bool) {
	if len(raw) < headerAt {
		return signer, 0, false
	}
	rest := raw[headerAt:]
	for field := protowire.Number(0); field < 4; {
		number, kind, n := protowire.ConsumeTag(rest)
		if n < 0 || number <= field {
			return signer, 0, false
		}
		value := rest[n:]
		if n = protowire.ConsumeFieldValue(number, kind, value); n < 0 {
			return signer, 0, false
		}
		switch {
		case number == 1 && kind == protowire.BytesType:
			key, _ := protowire.ConsumeBytes(value)
			copy(signer[:], key)
		case number == 4 && kind == protowire.VarintType:
			nonce, _ = protowire.ConsumeVarint(value)
			ok = true
		}
		field, rest = number, value[n:]
	}
	return signer, nonce, ok
}
