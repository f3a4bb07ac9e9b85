package main

import (
	"os"
	"testing"
)

// TestMain keeps what weir verify notes out of the home of whoever runs the tests.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "start" { // a test network runs its copy of this program
		os.Exit(startAsNode())
	}
	subscribeChild()
	dir, err := os.MkdirTemp("", "weir-state-")
	if err == nil {
		err = os.Setenv("XDG_STATE_HOME", dir)
	}
	if err != nil {
		panic(err)
	}
	status := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(status)
}
