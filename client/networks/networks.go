package networks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"weir/client"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify/comet"
)

// Path returns the location of the file in a home.
func Path(home string) string { return filepath.Join(home, "config", "links.toml") }

// Network is the section of one server.
type Network struct {
	Nodes []string `toml:"nodes"`           // URLs of HTTP APIs
	Token string   `toml:"token,omitempty"` // from weir token create
	// CA is a PEM file with the nodes' certificates or their authority, relative to links.toml.
	CA string `toml:"ca,omitempty"`
}

// File maps the names of servers to their networks.
type File map[string]Network

// Read reads a file. A missing one is empty.
func Read(path string) (f File, err error) {
	b, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return File{}, nil
	}
	if f = (File{}); err == nil {
		err = toml.NewDecoder(bytes.NewReader(bytes.TrimPrefix(b, []byte("\ufeff")))).
			DisallowUnknownFields().Decode(&f)
	}
	if e, ok := errors.AsType[*toml.StrictMissingError](err); ok {
		err = fmt.Errorf("unknown setting %q: a server has nodes, token and ca",
			strings.Join(e.Errors[0].Key(), "."))
	} else if e, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, _ := e.Position()
		err = fmt.Errorf("line %d: %w", line, err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for name, n := range f {
		if n.CA != "" && !filepath.IsAbs(n.CA) {
			n.CA = filepath.Join(filepath.Dir(path), n.CA)
			f[name] = n
		}
	}
	return f, nil
}

// Write writes a file that only its owner can read.
func (f File) Write(path string) error {
	b, err := toml.Marshal(f)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err != nil {
		return err
	}
	return os.WriteFile(path, b, 0o600)
}

// Connect returns a client that tries the network's nodes in turn, and follows no redirects.
func (n Network) Connect() (*client.Client, error) {
	if len(n.Nodes) == 0 {
		return nil, errors.New(
			`links.toml has no nodes for the server: add nodes = ["https://HOST:9348"]`)
	}
	c, err := client.New(n.Nodes...)
	if err != nil {
		return nil, err
	}
	if c.Wary(); n.CA != "" {
		err = c.Trust(n.CA)
	}
	if err == nil && n.Token != "" {
		err = c.Authorize(strings.TrimSpace(n.Token))
	}
	return c, err
}

// NewestHeader returns the newest header of a node's network, on that node's word.
func NewestHeader(ctx context.Context, c *client.Client) (comet.Root, error) {
	st, err := c.Status(ctx)
	if err != nil {
		return comet.Root{}, err
	}
	height := max(st.Height, 2) // the first header signs no state
	b, err := c.Ask(ctx, http.MethodGet, fmt.Sprintf("%s?height=%d&trust=%[2]d", api.PathWay, height),
		nil)
	if err != nil {
		return comet.Root{}, err
	}
	w, err := ranges.DecodeHeaderChain(b)
	if err != nil {
		return comet.Root{}, err
	}
	return comet.Root{Height: w.Chain.Final.Header.Height, Hash: w.Chain.Final.Header.Hash()}, nil
}
