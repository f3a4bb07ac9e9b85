package bad

import (
	"bytes"
	"hash/fnv"
	"regexp"
	"strings"
)

func search(s, needle string, b []byte) {
	_ = strings.Index(s, needle)     // want `strings.Index of two variable operands`
	_ = bytes.Contains(b, []byte(s)) // want `bytes.Contains of two variable operands`
	_ = strings.Trim                 // want `strings.Trim of two variable operands`
	_ = fnv.New64a                   // want `hash/fnv.New64a in replicated code`
	_ = regexp.MustCompile           // want `regexp.MustCompile in replicated code`

	_ = strings.Index(s, "constant")
	_ = strings.Contains("constant", needle)
	_ = bytes.Split(b, []byte(","))
	_ = bytes.Count(b, []byte{0})
}
