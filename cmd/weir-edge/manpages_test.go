package main

import (
	"strings"
	"testing"

	"weir/cmd/internal/manpages"
)

func TestManualPages(t *testing.T) {
	page := manpages.Write(t, new(program).root(nil))
	if !strings.Contains(page, "weir-edge-run(1)") {
		t.Errorf("the page does not refer to those of the commands:\n%s", page)
	}
}
