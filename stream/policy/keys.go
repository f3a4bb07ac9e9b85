package policy

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// MaxKeyText is the length in bytes of the longest text to which a policy can fix a key for proofs.
const MaxKeyText = 256

// FixedKey returns the value of the leading key column if a caller may read exactly the rows that
// have this value. It takes no settings: the caller chooses them, so they must not authorise a
// proof.
func FixedKey(def *catalog.Relation, role, subject string) (value.Datum, bool) {
	set := For(def, role, role).CalledBy(&expr.Caller{Subject: subject})
	return fixedBy(def, set.Using(catalog.ForSelect))
}

// ConstantKeys returns all values other than role names and subjects that FixedKey can return.
func ConstantKeys(def *catalog.Relation) (out []value.Datum) {
	for _, p := range def.RowSecurity().Policies {
		if len(p.Using) == 0 {
			continue
		}
		if d, ok := fixedBy(def, Decode(p.Using)); ok {
			out = append(out, d)
		}
	}
	return out
}

// maxEqualityBytes exceeds the encoded size of column = current_subject().
const maxEqualityBytes = 128

// KeyedBySubject reports whether FixedKey can return a subject. Every write asks this, so it
// decodes only conditions that are short enough.
func KeyedBySubject(def *catalog.Relation) bool {
	if !strings.Contains(def.ActivePolicies(), string(library.CurrentSubject)) {
		return false
	}
	return slices.ContainsFunc(def.RowSecurity().Policies, func(p catalog.Policy) bool {
		if len(p.Using) == 0 || len(p.Using) > maxEqualityBytes {
			return false
		}
		_, other := keyEquality(def, Decode(p.Using))
		call, ok := other.(*expr.Call)
		return ok && call.Fn == library.CurrentSubject
	})
}

// fixedBy matches an equality of the leading key column and a constant of its kind.
func fixedBy(def *catalog.Relation, e expr.Expr) (value.Datum, bool) {
	column, other := keyEquality(def, e)
	c, ok := other.(expr.Const)
	return c.D, ok && c.D.Kind == column.T.Kind && len(c.D.S) <= MaxKeyText
}

// keyEquality matches an equality of the leading key column and another expression, which is nil if
// there is no match.
func keyEquality(def *catalog.Relation, e expr.Expr) (column expr.Column, other expr.Expr) {
	key, keyed := def.LeadingKey()
	call, ok := e.(*expr.Call)
	if !keyed || !ok || !strings.HasPrefix(string(call.Fn), "eq(") {
		return column, nil
	}
	for i, side := range call.Args {
		if column, ok := side.(expr.Column); ok && column.Index == key {
			return column, call.Args[1-i]
		}
	}
	return column, nil
}

// CalledBy returns the set with values for current_subject and current_setting.
func (s Set) CalledBy(caller *expr.Caller) Set {
	s.caller = caller
	return s
}

// ChecksSetting reports whether a policy for new rows may read a custom setting.
func ChecksSetting(def *catalog.Relation, name string) bool {
	return slices.ContainsFunc(def.RowSecurity().Policies, func(p catalog.Policy) bool {
		code := p.Check
		if len(code) == 0 {
			code = p.Using
		}
		return (p.Command == catalog.ForAll || p.Command == catalog.ForInsert) &&
			//weir:superlinear a name has at most 63 bytes
			strings.Contains(string(code), name)
	})
}
