package main

import (
	"testing"

	"weir/internal/longtest"
)

func TestWitnessesExposeARewrittenHistory(t *testing.T) {
	longtest.Require(t, "runs a network of processes")
	t.Parallel() // it mostly waits
	runScript(t, "witness.sh", "litewitness", "ssh-agent", "jq")
}
