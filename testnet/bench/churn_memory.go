package bench

import (
	"fmt"
	"os"
	"strings"
)

// needed is the memory that the nodes of a measurement take together, in MiB.
const needed = 4 << 10

// checkMemory refuses a machine whose free memory is too small. Where the system does not tell, it
// is taken to be enough.
func checkMemory() error {
	text, err := os.ReadFile("/proc/meminfo")
	if err != nil {
		return nil
	}
	return enough(string(text))
}

// enough judges what /proc/meminfo says.
func enough(text string) error {
	for line := range strings.Lines(text) {
		var kib uint64
		if n, _ := fmt.Sscanf(line, "MemAvailable: %d kB", &kib); n == 1 && kib>>10 < needed {
			return fmt.Errorf("the network needs %d MiB of memory, but %d are free: stop other programs, "+
				"or use another machine", needed, kib>>10)
		}
	}
	return nil
}
