//go:build unix

package keys

import (
	"os/exec"
	"syscall"
)

// killGroupOnCancel makes a timeout end the children of a script too. In a session of its own, a
// program that asks at the terminal fails at once instead of hanging.
func killGroupOnCancel(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
