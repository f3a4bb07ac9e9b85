package bench

import (
	"os"
	"strconv"
	"strings"
)

// Stolen begins to watch how much processor time the host of a virtual machine gives to others. A
// tenth of it can halve what a network takes, since validators wait for each other. The function
// that it returns gives the share so far, or nothing where the system does not tell.
func Stolen() func() []Figure {
	return stolenBy(func() string {
		stat, _ := os.ReadFile("/proc/stat") // only Linux has it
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

// ticks reads the first line of /proc/stat. Its eighth number is what was stolen; those behind it
// are parts of the first two.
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
