package nodetest

import (
	"context"
	"fmt"
	"os"
	"slices"

	"weir/app/auth"
)

// host is the part of testing.TB that starting a network needs.
type host interface {
	Helper()
	Context() context.Context
	TempDir() string
	Cleanup(func())
	Error(args ...any)
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// StartExample is Start for Example functions, which have no testing.TB. It panics on failure.
// Calling stop shuts the node down and removes its files.
func StartExample(found ...func(*auth.Genesis)) (n *Network, stop func()) {
	h := new(exampleHost)
	n = prepare(h, found...)
	n.run(h)
	return n, h.stop
}

type exampleHost struct{ cleanups []func() }

func (h *exampleHost) stop() {
	for _, f := range slices.Backward(h.cleanups) {
		f()
	}
}

func (h *exampleHost) TempDir() string {
	dir, err := os.MkdirTemp("", "weir-example-")
	if err != nil {
		panic(err)
	}
	h.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func (h *exampleHost) Helper()                           {}
func (h *exampleHost) Context() context.Context          { return context.Background() }
func (h *exampleHost) Cleanup(f func())                  { h.cleanups = append(h.cleanups, f) }
func (h *exampleHost) Error(args ...any)                 { h.Fatal(args...) }
func (h *exampleHost) Fatal(args ...any)                 { panic(fmt.Sprint(args...)) }
func (h *exampleHost) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
