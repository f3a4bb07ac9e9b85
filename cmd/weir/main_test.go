package main

import (
	"os"
	"path/filepath"
	"testing"
)

// sharedDir is a temporary directory for all tests.
var sharedDir string

// TestMain keeps the state file of weir verify out of the developer's home directory.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "start" { // a test network is running this binary as a node
		os.Exit(startAsNode())
	}
	subscribeChild()
	dir, err := os.MkdirTemp("", "weir-state-")
	if err == nil {
		sharedDir, err = dir, os.Setenv("XDG_STATE_HOME", filepath.Join(dir, "state"))
	}
	if err != nil {
		panic(err)
	}
	status := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(status)
}
