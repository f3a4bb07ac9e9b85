package bad

import (
	"fmt"
	"strconv"
	"strings"
)

func quoted(s, format string) {
	_ = strconv.Quote(s)       // want `strconv.Quote in replicated code`
	_ = strings.ToLower(s)     // want `strings.ToLower in replicated code`
	_ = fmt.Sprintf("%q", s)   // want `%q in a format`
	_ = fmt.Sprintf(format, s) // want `a format that may have %q`
}
