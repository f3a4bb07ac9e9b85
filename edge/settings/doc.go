// Package settings parses the configuration of a gateway, from a TOML file or a command line.
//
// Read parses edge.toml into Settings, which describe networks, sources and sinks. Parse splits an
// address such as serial:/dev/ttyS0?9600,8n1 into its kind, target and options, and OptionReader
// reads typed options.
//
// An unknown key is an error that names its line. The package must never open a device, port or
// connection.
package settings
