// Package manpages generates a manual page for each command of a program, with cobra/doc. Only
// tests may import it, so that no program links a Markdown renderer. scripts/release runs them:
//
//	go test ./cmd/weir -run TestManualPages -man-dir /tmp/man -man-source "Weir 0.1.0"
package manpages
