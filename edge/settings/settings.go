package settings

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	// DefaultSpool is the default spool directory, relative to the home.
	DefaultSpool = "spool"
	// DefaultMax is the default limit on the total size of all spools.
	DefaultMax = Size(1 << 30)
	// DefaultClockWait is the default for how long rows wait for a correct clock.
	DefaultClockWait = Duration(10 * time.Minute)
	// DefaultWait is the default time for which rows are collected into a batch.
	DefaultWait = Duration(time.Second)
	// DefaultRole is the default role that sources write as.
	DefaultRole = "weir"
	// DefaultNode is the URL of a node on the local machine.
	DefaultNode = "http://127.0.0.1:9348"
)

// Settings is the content of an edge.toml file.
type Settings struct {
	Spool Spool `toml:"spool"`
	// ClockWait is how long rows are held back while the clock is not known to be correct. After that,
	// they are submitted with clock_ok = false.
	ClockWait Duration           `toml:"clock_wait"`
	Network   map[string]Network `toml:"network"`
	Source    []Source           `toml:"source"`
	Sink      []Sink             `toml:"sink"`
}

// Spool configures the storage for input that cannot be replayed.
type Spool struct {
	Dir string `toml:"dir"` // empty means DefaultSpool in the home
	Max Size   `toml:"max"` // total for all sources
}

// Network is a Weir network that the gateway writes to or reads from.
type Network struct {
	Nodes []string `toml:"nodes"`
	Role  string   `toml:"role"`
	Keys  string   `toml:"keys"` // key directory; empty means that of the home
	// Required makes the spool retain records until this network has received them. Otherwise they are
	// discarded when the spool needs space.
	Required *bool `toml:"required"`
	// TLSCA is a PEM file with the certificates to trust for https:// URLs.
	TLSCA string `toml:"tls_ca"`
	// TokenFile is a file with an access token from weir token create.
	TokenFile string `toml:"token_file"`
	// Trust is the network's genesis file, with which the nodes of a private database are verified.
	Trust string `toml:"trust"`
}

// The values of Source.OnConflict.
const (
	OnConflictReplace = "replace"
	OnConflictRefuse  = "refuse"
)

// The values of Source.Bad.
const (
	BadRefuse = "refuse"
	BadAside  = "aside"
)

// ConnectorChecked is the value of Source.Connector with which the user vouches for the settings.
const ConnectorChecked = "checked"

// Source configures one source: its address, its decoder and its targets.
type Source struct {
	Name string `toml:"name"` // also the producer name
	Key  string `toml:"key"`  // name of the signing key; empty means Name
	From string `toml:"from"` // an Address
	// Frame specifies the framing and the record format; see package frame.
	Frame string `toml:"frame"`
	Match string `toml:"match"` // regular expression whose named groups fill columns
	// Registers lists the values to read from a polled device.
	Registers []Register `toml:"registers"`
	Time      string     `toml:"time"` // "received", or a column
	ID        string     `toml:"id"`   // column that identifies a message, for deduplication
	To        []string   `toml:"to"`   // NETWORK.RELATION
	// Route divides the rows between the targets. If it is nil, every target receives all rows.
	Route *Route `toml:"route"`
	// OnConflict determines what happens to a row whose key already exists in a table. With
	// OnConflictReplace it replaces the old row, and with OnConflictRefuse its record is bad. If it is
	// empty, only change events and messages with a key replace rows.
	OnConflict string `toml:"on_conflict"`
	// Bad determines what happens at a record that cannot be stored. With BadRefuse the source stops
	// before it, and with BadAside it becomes a dead letter. The default depends on the source.
	Bad string `toml:"bad"`
	// Connector is a file with the settings of the program that writes the records, or
	// ConnectorChecked.
	Connector string `toml:"connector"`
	// Create makes a database source create the tables that the network lacks.
	Create bool      `toml:"create"`
	Gaps   string    `toml:"gaps"` // stream that receives one row per gap
	Wait   *Duration `toml:"wait"` // batching delay; nil means DefaultWait
	// Serve lists the endpoints through which other programs can use the serial line.
	Serve  []string `toml:"serve"`
	Write  string   `toml:"write"`  // write policy of the line: turns, first, all or none
	Record string   `toml:"record"` // stream that receives all traffic in both directions
	// RecordFirst forwards bytes only once they have been recorded durably.
	RecordFirst bool `toml:"record_first"`
}

// Sink configures the export of a relation's changes to a target.
type Sink struct {
	Name string `toml:"name"`
	From string `toml:"from"` // NETWORK.RELATION
	To   string `toml:"to"`   // an Address

	JSONBAsText bool `toml:"jsonb_as_text"` // see sink.Options
	KeepColumns bool `toml:"keep_columns"`  // see sink.Options
}

// Duration is a time.Duration that is written as text, such as "1s".
type Duration time.Duration

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(text []byte) error {
	got, err := time.ParseDuration(string(text))
	if err != nil || got < 0 {
		return fmt.Errorf("%q is not a duration: write it as 500ms, 10s or 5m", text)
	}
	*d = Duration(got)
	return nil
}

// check rejects a number without a unit, which the TOML decoder would read as nanoseconds.
func (d Duration) check(key string) error {
	if d > 0 && time.Duration(d) < time.Millisecond {
		return fmt.Errorf("%s = %d has no unit: write %s = \"%ds\"", key, int64(d), key, int64(d))
	}
	return nil
}

// Size is a number of bytes that is written as text, such as "1GiB".
type Size int64

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Size) UnmarshalText(text []byte) error {
	number, unit := string(text), int64(1)
	for _, u := range []struct {
		name string
		size int64
	}{
		{"KiB", 1 << 10},
		{"MiB", 1 << 20},
		{"GiB", 1 << 30},
		{"TiB", 1 << 40},
		{"kB", 1e3},
		{"MB", 1e6},
		{"GB", 1e9},
		{"TB", 1e12},
		{"B", 1},
	} {
		if n, ok := strings.CutSuffix(number, u.name); ok {
			number, unit = n, u.size
			break
		}
	}
	n, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
	if err != nil || n < 0 || n > (1<<62)/unit {
		return fmt.Errorf("%q is not a size: write it as 512MiB or 1GiB", text)
	}
	*s = Size(n * unit)
	return nil
}

func (s Size) String() string {
	for _, u := range []struct {
		name string
		size Size
	}{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}} {
		if s >= u.size && s%u.size == 0 {
			return fmt.Sprintf("%d%s", s/u.size, u.name)
		}
	}
	return fmt.Sprintf("%dB", int64(s))
}
