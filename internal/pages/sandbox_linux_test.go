package pages

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// sandboxEnv passes a reader's directory to the process that sets up the sandbox.
const sandboxEnv = "WEIR_PAGES_ROOM"

// privateDirs lists the directories of which each sandbox has a private version.
var privateDirs = []string{"/srv", "/mnt"}

func TestMain(m *testing.M) {
	if dir := os.Getenv(sandboxEnv); dir != "" {
		fmt.Fprintln(os.Stderr, enter(dir))
		os.Exit(noSandbox)
	}
	os.Exit(m.Run())
}

// sandbox returns a command that runs dir/script in new namespaces. The command is PID 1 there, so
// all other processes exit with it, and it exits with the test.
func sandbox(dir string) *exec.Cmd {
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = append(os.Environ(), sandboxEnv+"="+dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: unix.CLONE_NEWUSER | unix.CLONE_NEWNET | unix.CLONE_NEWPID | unix.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{
			{ContainerID: 0, HostID: os.Getuid(), Size: 1},
		},
		GidMappings: []syscall.SysProcIDMap{
			{ContainerID: 0, HostID: os.Getgid(), Size: 1},
		},
		Pdeathsig: syscall.SIGKILL,
	}
	return cmd
}

// enter sets up the sandbox and replaces the process with the shell. It returns only on failure.
func enter(dir string) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("keep mounts apart: %w", err)
	}
	if err := unix.Mount("proc", "/proc", "proc", 0, ""); err != nil {
		return fmt.Errorf("mount /proc: %w", err)
	}
	for _, to := range privateDirs {
		from := filepath.Join(dir, to)
		if err := os.Mkdir(from, 0o700); err != nil {
			return err
		}
		if err := unix.Mount(from, to, "", unix.MS_BIND, ""); err != nil {
			return fmt.Errorf("mount %s: %w", to, err)
		}
	}
	if err := loopbackUp(); err != nil {
		return fmt.Errorf("loopback: %w", err)
	}
	if err := os.Unsetenv(sandboxEnv); err != nil {
		return err
	}
	return unix.Exec("/bin/sh", []string{"sh", filepath.Join(dir, "script")}, os.Environ())
}

func loopbackUp() error {
	s, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(s)
	lo, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	lo.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(s, unix.SIOCSIFFLAGS, lo)
}
