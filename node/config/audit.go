package config

import (
	"errors"
	"strings"
)

// Audit configures the audit log.
type Audit struct {
	File    string `toml:"file"` // empty: off
	FileMiB int    `toml:"file_mib"`
	Files   int    `toml:"files"`
}

// AuditStderr is the value of Audit.File that selects standard error.
const AuditStderr = "stderr"

// DefaultAudit returns the defaults, which keep about three million events.
func DefaultAudit() Audit { return Audit{File: "audit.jsonl", FileMiB: 64, Files: 10} }

func (a *Audit) check() error {
	if a.File != "" && (a.FileMiB < 0 || a.Files < 1) {
		return errors.New("audit.file_mib must be at least 0, and audit.files at least 1")
	}
	return nil
}

func (a *Audit) write(b *strings.Builder) {
	b.WriteString("# The log of logins, refusals and administrative acts.\n[audit]\n")
	writeSetting(b, "File, relative to the home, or stderr. Empty: off.", "file", a.File)
	writeSetting(b, "Size at which the file is rotated, in MiB. 0: never.", "file_mib", a.FileMiB)
	writeSetting(b, "Number of rotated files to keep.", "files", a.Files)
}
