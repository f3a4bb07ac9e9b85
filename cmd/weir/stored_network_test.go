package main

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"weir/client"
	"weir/client/api"
	"weir/protocol"
	"weir/testnet"
)

// The directory and the first port with which testdata/stored/make has run the releases.
const (
	recordedDir  = "/tmp/weir-stored"
	recordedPort = 26710
)

// The ports that a recording uses beyond those of its node, as offsets from the first.
const (
	sourcePort  = 5
	webhookPort = 6
)

// stored is an unpacked recording. Its methods fail the test instead of returning errors.
type stored struct {
	*testing.T
	dir     string
	version int // of the protocol, when it was recorded
	ports   testnet.Ports
}

// unpackStored unpacks a recording, and adapts its settings to the new directory and free ports.
func unpackStored(t *testing.T, file string) stored {
	t.Helper()
	s := stored{T: t, dir: t.TempDir()}
	packed, err := os.ReadFile(file)
	s.must(err)
	plain, err := zstd.DecodeTo(nil, packed)
	s.must(err)
	for archive := tar.NewReader(bytes.NewReader(plain)); ; {
		entry, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		s.must(err)
		if entry.FileInfo().IsDir() {
			s.must(os.MkdirAll(s.path(entry.Name), 0o700))
			continue
		}
		data, err := io.ReadAll(archive)
		s.must(err)
		s.write(entry.Name, string(data))
	}
	found := regexp.MustCompile(`"protocol_version": *(\d+)`).
		FindStringSubmatch(s.read("dev/config/genesis.json"))
	s.version, err = strconv.Atoi(found[1])
	s.must(err)
	s.ports, err = testnet.RandomPorts(1)
	s.must(err)
	s.relocate("dev/testnet.json", "dev/config/config.toml", "dev/config/weir.toml")
	return s
}

// relocate replaces the recorded directory and ports in files of settings.
func (s stored) relocate(names ...string) {
	s.Helper()
	pairs := []string{recordedDir, s.dir}
	for i := range testnet.PortStep {
		pairs = append(pairs, strconv.Itoa(recordedPort+i), strconv.Itoa(s.ports.PG+i))
	}
	for _, name := range names {
		s.write(name, strings.NewReplacer(pairs...).Replace(s.read(name)))
	}
}

// runSince runs a subtest if the recording is at least of the version that brought its subject.
func (s stored) runSince(version int, name string, test func(stored)) {
	if s.version >= version {
		s.Run(name, func(t *testing.T) {
			s.T = t
			test(s)
		})
	}
}

func (s stored) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s stored) path(name string) string { return filepath.Join(s.dir, filepath.FromSlash(name)) }

func (s stored) read(name string) string {
	s.Helper()
	data, err := os.ReadFile(s.path(name))
	s.must(err)
	return string(data)
}

func (s stored) write(name, text string) {
	s.Helper()
	s.must(os.WriteFile(s.path(name), []byte(text), 0o600))
}

func (s stored) url() string { return "http://" + loopback(s.ports.HTTP) }

// weir runs a command and returns its standard output.
func (s stored) weir(args ...string) string {
	s.Helper()
	var out, errOut bytes.Buffer
	if run(s.Context(), args, strings.NewReader(""), &out, &errOut, assemble()) != exitDone {
		s.Fatalf("weir %s: %s%s", strings.Join(args, " "), out.String(), errOut.String())
	}
	return out.String()
}

// ask runs a command that talks to the node.
func (s stored) ask(args ...string) string {
	s.Helper()
	return s.weir(append(args, "--home", s.path("dev"), "--node", s.url())...)
}

func (s stored) client() *client.Client {
	s.Helper()
	c, err := client.New(s.url())
	s.must(err)
	s.Cleanup(func() { c.Close() })
	return c
}

func (s stored) status() *api.Status {
	s.Helper()
	status, err := s.client().Status(s.Context())
	s.must(err)
	return status
}

// query returns the rows of a query, with commas between values and spaces between rows.
func (s stored) query(sql string) string {
	s.Helper()
	result, err := s.client().Query(s.Context(), sql)
	s.must(err)
	var rows []string
	for _, row := range result.Rows {
		values := make([]string, len(row))
		for i, v := range row {
			values[i] = *v
		}
		rows = append(rows, strings.Join(values, ","))
	}
	return strings.Join(rows, " ")
}

func (s stored) expect(what, got, want string) {
	s.Helper()
	if got != want {
		s.Errorf("%s:\n got %s\nwant %s", what, got, want)
	}
}

// background runs a command until the test ends. await returns once its condition holds, and fails
// the test if the command ends before that.
func (s stored) background(args ...string) (await func(condition func() bool)) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if run(s.Context(), args, nil, s.Output(), s.Output(), assemble()) != exitDone {
			s.Errorf("weir %s has failed", strings.Join(args, " "))
		}
	}()
	s.Cleanup(func() { <-ended })
	return func(condition func() bool) {
		s.Helper()
		ctx, cancel := context.WithTimeout(s.Context(), 5*time.Minute)
		defer cancel()
		for !condition() {
			select {
			case <-ended:
				s.Fatalf("weir %s has ended", strings.Join(args, " "))
			case <-ctx.Done():
				s.Fatal(ctx.Err())
			case <-time.After(50 * time.Millisecond):
			}
		}
	}
}

// start runs the network until the test ends, and returns once it has the newest protocol version.
func (s stored) start() {
	s.Helper()
	c := s.client()
	await := s.background("dev", "--home", s.dir, "--protocol", fmt.Sprint(protocol.Newest))
	await(func() bool {
		status, err := c.Status(s.Context())
		return err == nil && status.ProtocolVersion == int64(protocol.Newest)
	})
	await(func() bool {
		args := []string{"sql", "--home", s.path("dev"), "--node", s.url(), "-c", "SELECT 1"}
		return run(s.Context(), args, nil, io.Discard, io.Discard, assemble()) == exitDone
	})
}
