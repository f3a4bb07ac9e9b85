package texttype

import (
	"strconv"
	"strings"
)

// ParseTID parses a tuple identifier, "(block,offset)", into 48 bits with the offset in the low 16.
func ParseTID(text string) (tid uint64, ok bool) {
	text, opened := strings.CutPrefix(strings.TrimSpace(text), "(")
	text, closed := strings.CutSuffix(text, ")")
	first, second, _ := strings.Cut(text, ",")
	block, blockErr := strconv.ParseUint(strings.TrimSpace(first), 10, 32)
	offset, offsetErr := strconv.ParseUint(strings.TrimSpace(second), 10, 16)
	return block<<16 | offset, opened && closed && blockErr == nil && offsetErr == nil
}

// FormatTID is the inverse of ParseTID.
func FormatTID(tid uint64) string {
	return "(" + strconv.FormatUint(tid>>16, 10) + "," + strconv.FormatUint(tid&0xffff, 10) + ")"
}

func tid(text string, _ Number) (string, bool) {
	n, ok := ParseTID(text)
	return FormatTID(n), ok
}
