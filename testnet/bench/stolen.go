package bench

import (
	"os"
	"strconv"
	"strings"
)

// Stolen starts measuring steal time: the CPU time that the host of a virtual machine gives to
// other guests. A steal time of 10% can halve a network's throughput, since validators wait for
// each other. The returned function reports the share so far, or nil if the system does not provide
// it.
func Stolen() func() []Figure {
	return stolenBy(func() string {
		stat, _ := os.ReadFile("/proc/stat") // Linux only
		return string(stat)
	})
}

func stolenBy(stat func() string) func() []Figure {
	stolenBefore, allBefore := ticks(stat())
	return func() []Figure {
		stolen, all := ticks(stat())
		if all == 0 {
			return nil
		}
		share := 100 * (stolen - stolenBefore) / max(1, all-allBefore)
		return []Figure{{"processor time that other virtual machines took", share, "%"}}
	}
}

// ticks parses the first line of /proc/stat. The eighth number is the steal time. Later numbers are
// already included in the first two.
func ticks(stat string) (stolen, all float64) {
	line, _, _ := strings.Cut(stat, "\n")
	words := strings.Fields(line)
	if len(words) < 9 || words[0] != "cpu" {
		return 0, 0
	}
	for _, word := range words[1:9] {
		stolen, _ = strconv.ParseFloat(word, 64)
		all += stolen
	}
	return stolen, all
}
