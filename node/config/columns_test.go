package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestColumnsLimits(t *testing.T) {
	for name, least := range map[string]int{"memory_mib": 1, "disk_mib": 0} {
		for n, ok := range map[int]bool{
			least - 1: false, least: true, MaxColumnsMiB: true, MaxColumnsMiB + 1: false,
		} {
			_, err := Parse(fmt.Appendf(nil, "[columns]\n%s = %d\n", name, n))
			if ok != (err == nil) || !ok && !strings.Contains(err.Error(), "columns."+name) {
				t.Errorf("%s = %d: %v", name, n, err)
			}
		}
	}
}
