package config

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"weir/internal/invariant"
)

// Ports of the first node; node i of a local network has each 10 * i higher.
const (
	PortPG      = 9347
	PortHTTP    = 9348
	PortMetrics = 9349
)

// MaxNameBytes is the longest name of a node: its gateway's writer name must fit its limit.
const MaxNameBytes = 61

// MaxFileBytes is the largest weir.toml that is read.
const MaxFileBytes = 64 << 10

// Config is weir.toml.
type Config struct {
	// Name is the node's name: its moniker, and its gateway's name in genesis.
	Name string `toml:"name"`
	// LogLevel is debug, info, warn or error.
	LogLevel string  `toml:"log_level"`
	Listen   Listen  `toml:"listen"`
	TLS      *TLS    `toml:"tls"`    // nil: the file has no such section
	Access   *Access `toml:"access"` // nil: the file has no such section, and so the defaults
	Peers    Peers   `toml:"peers"`
	PG       PG      `toml:"pg"`
	Queries  Queries `toml:"queries"`
	Columns  Columns `toml:"columns"`
	Storage  Storage `toml:"storage"`
	Ledger   Ledger  `toml:"ledger"`
	Backup   Backup  `toml:"backup"`
	OIDC     OIDC    `toml:"oidc"`
	Audit    Audit   `toml:"audit"`

	Customers Customers `toml:"customers"`
}

// Listen are the addresses that servers open, host:port; empty ones are not opened.
type Listen struct {
	PG   string `toml:"pg"`
	HTTP string `toml:"http"`
	// Metrics is for Prometheus and health checks.
	Metrics string `toml:"metrics"`
	// Names are those by which programs call the HTTP API, beside localhost and addresses.
	Names []string `toml:"names"`
	// Origins lists the origins whose web pages may use the HTTP API.
	Origins []string `toml:"origins"`
}

// Default is the configuration of a node that listens on loopback.
func Default() Config {
	return Config{
		Name: "node0", LogLevel: "info",
		Listen: Listen{
			PG: loopback(PortPG), HTTP: loopback(PortHTTP), Metrics: loopback(PortMetrics),
		},
		PG: DefaultPG(), Queries: DefaultQueries(), Columns: DefaultColumns(),
		Storage: Storage{Backend: BackendPebble}, Ledger: DefaultLedger(),
		Backup: DefaultBackup(), Audit: DefaultAudit(),
	}
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// Path is where weir.toml lies in a home.
func Path(home string) string { return filepath.Join(home, "config", "weir.toml") }

// ErrNoHome is a folder that is not the home of a node.
var ErrNoHome = errors.New("no node home here: create one with weir init, or with weir join " +
	"for a network that is running")

// Load reads a home's weir.toml.
//
// Errors: ErrNoHome.
func Load(home string) (Config, error) {
	b, err := os.ReadFile(Path(home))
	if _, none := os.Stat(filepath.Dir(Path(home))); errors.Is(none, fs.ErrNotExist) {
		return Config{}, fmt.Errorf("%s: %w", home, ErrNoHome)
	}
	if err != nil {
		return Config{}, fmt.Errorf("reading the node's configuration: %w", err)
	}
	c, err := Parse(b)
	if err != nil {
		return Config{}, fmt.Errorf("%s: %w", Path(home), err)
	}
	return c, nil
}

// Parse reads a configuration; what it leaves out has its default.
func Parse(b []byte) (Config, error) {
	if len(b) > MaxFileBytes {
		return Config{}, fmt.Errorf("the file has %d bytes, but may have only %d", len(b), MaxFileBytes)
	}
	c := Default()
	// A file without this setting is older than metrics. Its port may be that of another node here.
	c.Listen.Metrics = ""
	if err := toml.NewDecoder(bytes.NewReader(b)).DisallowUnknownFields().Decode(&c); err != nil {
		if e, ok := errors.AsType[*toml.StrictMissingError](err); ok {
			return Config{}, fmt.Errorf("unknown settings:\n%s", e.String())
		}
		return Config{}, err
	}
	if len(c.Ledger.Relations) == 0 {
		c.Ledger.Relations = nil
	}
	return c, c.check()
}

func (c *Config) check() error {
	if c.Name == "" || len(c.Name) > MaxNameBytes {
		return fmt.Errorf("name has %d bytes, but must have 1 to %d", len(c.Name), MaxNameBytes)
	}
	switch c.LogLevel {
	case "debug", "info", "warn", "error":
	default:
		return fmt.Errorf("log_level is %q, but must be debug, info, warn or error", c.LogLevel)
	}
	for what, addr := range map[string]string{
		"pg": c.Listen.PG, "http": c.Listen.HTTP, "metrics": c.Listen.Metrics,
	} {
		if addr == "" {
			continue
		}
		_, port, err := net.SplitHostPort(addr)
		if err != nil {
			return fmt.Errorf("listen.%s is %q, but must be host:port", what, addr)
		}
		if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
			return fmt.Errorf("listen.%s has port %q, but must have 1 to 65535", what, port)
		}
	}
	if err := CheckOrigins(c.Listen.Origins); err != nil {
		return fmt.Errorf("listen.origins: %w", err)
	}
	if c.TLS != nil {
		if err := c.TLS.check(); err != nil {
			return err
		}
	}
	if err := c.Peers.check(); err != nil {
		return err
	}
	if err := c.Storage.Check(); err != nil {
		return err
	}
	if err := c.Ledger.check(); err != nil {
		return err
	}
	if err := c.Queries.check(); err != nil {
		return err
	}
	if err := c.Columns.check(); err != nil {
		return err
	}
	return errors.Join(c.PG.check(), c.Backup.check(c.Storage), c.OIDC.check(),
		c.Customers.check(c),
		c.Audit.check())
}

// Text writes the configuration with a comment for each setting.
func (c *Config) Text() string {
	var b strings.Builder
	set := func(comment, key string, value any) { writeSetting(&b, comment, key, value) }
	set("Name of the node. It must match the name of its gateway key in genesis.json.", "name", c.Name)
	set("Lowest level to log: debug, info, warn or error.", "log_level", c.LogLevel)
	b.WriteString("[listen]\n")
	set("Address for PostgreSQL clients. Empty: off.", "pg", c.Listen.PG)
	set("Address of the HTTP API. Empty: off.", "http", c.Listen.HTTP)
	set("Address for Prometheus metrics and health checks. Empty: off.", "metrics",
		c.Listen.Metrics)
	if len(c.Listen.Names) > 0 {
		set("Host names that the HTTP API accepts in addition to localhost.", "names", c.Listen.Names)
	}
	if len(c.Listen.Origins) > 0 {
		set("Origins of the web pages that may use the HTTP API, such as https://shop.example.",
			"origins", c.Listen.Origins)
	}
	c.writeAccess(&b)
	c.writeLogins(&b)
	c.Audit.write(&b)
	c.Backup.write(&b)
	if len(c.Peers.Admit) > 0 {
		b.WriteString("# Allowlist of peers.\n[peers]\n")
		set("Ids of nodes that may connect in addition to the members' nodes.", "admit", c.Peers.Admit)
	}
	b.WriteString("# Limits for PostgreSQL clients.\n[pg]\n")
	set("Maximum number of sessions.", "connections", c.PG.Connections)
	set("Maximum size of a message, such as the text of a query, in bytes.", "message_bytes",
		c.PG.MessageBytes)
	set("Maximum number of prepared statements per session.", "statements", c.PG.Statements)
	set("Maximum number of portals (open cursors) per session.", "portals", c.PG.Portals)
	set("Time limit for starting a session.", "startup_timeout", c.PG.StartupTimeout)
	set("Time limit for receiving one message.", "message_timeout", c.PG.MessageTimeout)
	set("Time limit for an idle session. 0s: no limit.", "idle_timeout", c.PG.IdleTimeout)
	set("Time limit for sending about 64 KiB to a client.", "write_timeout", c.PG.WriteTimeout)
	c.Queries.write(&b)
	b.WriteString("# Columnar copies of the rows that queries scan.\n[columns]\n")
	set("Size of the cache of decoded columns, in MiB.", "memory_mib", c.Columns.MemoryMiB)
	set("Disk limit for column files, in MiB. 0: none are kept.", "disk_mib", c.Columns.DiskMiB)
	b.WriteString("# The storage engine of the ledger and the blocks.\n[storage]\n")
	set("pebble or goleveldb. It must match the home's existing data.", "backend",
		c.Storage.Backend)
	set("Number of table files that each store keeps open. 0: 1000.", "open_tables",
		c.Storage.OpenTables)
	b.WriteString("# History that this node retains, and its memory limits.\n[ledger]\n")
	set("Number of heights below the last checkpoint that AS OF HEIGHT can read.", "history_blocks",
		c.Ledger.HistoryBlocks)
	set("Size of the page cache, in MiB.", "cache_mib", c.Ledger.CacheMiB)
	set("Memory limit for the state of views, in MiB; the rest stays on disk. 0: automatic.",
		"state_mib", c.Ledger.StateMiB)
	set("Memory for the pages and state of all private databases together, in MiB.",
		"databases_mib", c.Ledger.DatabasesMiB)
	set("Blocks between snapshots for joining nodes. Use the same value on all nodes. 0: off.",
		"snapshot_blocks", c.Ledger.SnapshotBlocks)
	set("Maximum number of frozen copies, which maintenance commands read while the node runs.",
		"frozen_copies", c.Ledger.FrozenCopies)
	b.WriteString("# A lower history_blocks for individual tables and views.\n")
	if len(c.Ledger.Relations) == 0 {
		b.WriteString("# [ledger.relations]\n# positions = 1000\n")
		return b.String()
	}
	b.WriteString("[ledger.relations]\n")
	list, err := toml.Marshal(c.Ledger.Relations) // names may need quotes of its own kind
	invariant.Check(err == nil, "a map of numbers: %v", err)
	b.Write(list)
	return b.String()
}

func writeSetting(b *strings.Builder, comment, key string, value any) {
	switch v := value.(type) {
	case string:
		value = strconv.Quote(v)
	case []string:
		value = `["` + strings.Join(v, `", "`) + `"]`
	case Duration:
		value = strconv.Quote(time.Duration(v).String())
	}
	fmt.Fprintf(b, "# %s\n%s = %v\n\n", comment, key, value)
}

// Write writes a home's weir.toml.
func (c *Config) Write(home string) error {
	if err := c.check(); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(Path(home)), 0o700); err != nil {
		return fmt.Errorf("writing the node's configuration: %w", err)
	}
	if err := os.WriteFile(Path(home), []byte(c.Text()), 0o600); err != nil {
		return fmt.Errorf("writing the node's configuration: %w", err)
	}
	return nil
}
