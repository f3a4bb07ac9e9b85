package bench

import (
	"fmt"
	"os"
	"strings"
)

// churnMemoryMiB is the total memory that the nodes of the churn benchmark need.
const churnMemoryMiB = 4 << 10

// checkMemory returns an error if the machine has too little free memory. It succeeds if the amount
// cannot be determined.
func checkMemory() error {
	text, err := os.ReadFile("/proc/meminfo")
	if err != nil {
		return nil
	}
	return checkMeminfo(string(text))
}

// checkMeminfo checks the available memory in the contents of /proc/meminfo.
func checkMeminfo(text string) error {
	for line := range strings.Lines(text) {
		var kib uint64
		if n, _ := fmt.Sscanf(line, "MemAvailable: %d kB", &kib); n == 1 && kib>>10 < churnMemoryMiB {
			return fmt.Errorf("the network needs %d MiB of memory, but %d are free: stop other programs, "+
				"or use another machine", churnMemoryMiB, kib>>10)
		}
	}
	return nil
}
