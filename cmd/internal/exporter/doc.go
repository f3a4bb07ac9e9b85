// Package exporter is the logic of weir export: it chooses a target of edge/sink or an Iceberg
// table, and writes rows and changes to it. It must never keep a position outside the target.
package exporter
