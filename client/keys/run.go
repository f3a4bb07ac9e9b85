package keys

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// Limits of a signing command and of pkcs11-tool.
const (
	timeoutVariable = "WEIR_SIGN_TIMEOUT"
	defaultTimeout  = 20 * time.Second
	maxOutputBytes  = 1 << 20
	quotedBytes     = 400 // of the end of standard error
)

// run executes a program and returns its output. The program inherits no passphrase or PIN.
func run(
	ctx context.Context, in []byte, env []string, program string, args ...string,
) ([]byte, error) {
	timeout := defaultTimeout
	if text := os.Getenv(timeoutVariable); text != "" {
		var err error
		if timeout, err = time.ParseDuration(text); err != nil || timeout <= 0 {
			return nil, fmt.Errorf("%s is %q, but must be a duration such as 30s", timeoutVariable, text)
		}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf(
		"%s did not answer within %v and was stopped: check it, or raise %s",
		program, timeout, timeoutVariable))
	defer cancel()
	var out, errOut limitedBuffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(in), &out, &errOut
	cmd.Env = append(slices.DeleteFunc(os.Environ(), isSecret), env...)
	cmd.WaitDelay = time.Second // an agent that it has started may keep the pipes open
	killGroupOnCancel(cmd)
	switch err := cmd.Run(); {
	case out.overflow:
		return nil, fmt.Errorf("%s printed more than the fixed limit of %d bytes", program,
			maxOutputBytes)
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return out.data, nil
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case errors.Is(err, exec.ErrNotFound):
		return nil, fmt.Errorf("install %s: %w", program, exec.ErrNotFound)
	default:
		text := strings.Join(strings.Fields(string(errOut.data)), " ")
		return nil, fmt.Errorf("%s failed (%w): %q", program, err, text[max(0, len(text)-quotedBytes):])
	}
}

func isSecret(assignment string) bool {
	return slices.ContainsFunc([]string{PassphraseVariable, NewPassphraseVariable, PINVariable},
		func(name string) bool { return strings.HasPrefix(assignment, name) })
}

// limitedBuffer keeps the first maxOutputBytes.
type limitedBuffer struct {
	data     []byte
	overflow bool
}

// Write implements io.Writer.
func (b *limitedBuffer) Write(p []byte) (int, error) {
	if b.overflow = len(b.data)+len(p) > maxOutputBytes; b.overflow {
		return 0, bytes.ErrTooLarge
	}
	b.data = append(b.data, p...)
	return len(p), nil
}
