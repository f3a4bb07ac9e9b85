//go:build !linux

package pages

import "os/exec"

// sandbox returns nil, because this system has no namespaces.
func sandbox(string) *exec.Cmd { return nil }
