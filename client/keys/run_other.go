//go:build !unix

package keys

import "os/exec"

// killGroupOnCancel leaves the default, which ends only the process itself.
func killGroupOnCancel(*exec.Cmd) {}
