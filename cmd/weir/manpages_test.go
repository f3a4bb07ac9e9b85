package main

import (
	"strings"
	"testing"

	"weir/cmd/internal/manpages"
)

func TestManualPages(t *testing.T) {
	page := manpages.Write(t, root())
	if !strings.Contains(page, "weir-load(1)") {
		t.Errorf("the page does not refer to those of the commands:\n%s", page)
	}
}
