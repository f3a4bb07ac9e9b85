package multisha

import (
	"syscall"
	"testing"
)

// TestGuardPage hashes messages that end directly before unreadable memory.
func TestGuardPage(t *testing.T) {
	size := syscall.Getpagesize()
	memory, err := syscall.Mmap(-1, 0, 2*size, syscall.PROT_READ, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(memory)
	if err := syscall.Mprotect(memory[size:], syscall.PROT_NONE); err != nil {
		t.Fatal(err)
	}
	for n := range 130 {
		messages := make([][]byte, Lanes)
		for i := range messages {
			messages[i] = memory[size-n-9*i : size]
		}
		check(t, messages)
	}
}
