package format

import "weir/stream/value"

// The OIDs of the declared types that Weir stores as text.
const (
	OIDVarchar  uint32 = 1043
	OIDVarchars uint32 = 1015
	OIDBpchar   uint32 = 1042 // char(n)
	OIDBpchars  uint32 = 1014
	OIDJSON     uint32 = 114
	OIDJSONs    uint32 = 199
)

// declaredInfo returns the wire type of a text type with a modifier. ok is false for other types.
func declaredInfo(t value.Type) (info typeInfo, ok bool) {
	if t.Kind != value.Text || !t.Declared() {
		return info, false
	}
	if s := t.Spelling(); s > 0 {
		return textBackedInfos[s], true
	}
	if t.IsJSON() {
		return typeInfo{OIDJSON, -1, OIDJSONs}, true
	}
	if _, padded := t.Length(); padded {
		return typeInfo{OIDBpchar, -1, OIDBpchars}, true
	}
	return typeInfo{OIDVarchar, -1, OIDVarchars}, true
}

// declaredModifier returns the atttypmod of a type with a modifier.
func declaredModifier(t value.Type) int32 {
	if n, _ := t.Length(); n > 0 {
		return int32(n) + 4
	}
	if n := t.Bits(); n > 0 {
		return int32(n)
	}
	switch t.Kind {
	case value.Text: // json
		return -1
	case value.Interval:
		return 0x7FFF<<16 | int32(t.Digits())
	}
	return int32(t.Digits())
}
