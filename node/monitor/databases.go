package monitor

import "github.com/prometheus/client_golang/prometheus"

// Database is the status of a private database on this node.
type Database struct {
	Name   string
	Up     bool
	Header int64            // the height of its newest header
	Signed map[string]int64 // that of the newest one that each member has signed
}

var (
	databaseUp = desc("weir_database_up", "1 while the node follows a private database.", "database")

	databaseHeader = desc("weir_database_header", "Height of a private database's newest header.",
		"database")
	databaseSigned = desc("weir_database_signed_header",
		"Height of the newest header of a private database that a member has signed.",
		"database", "member")
)

func (d *Database) collect(gauge func(d *prometheus.Desc, v float64, labels ...string)) {
	up := 0.0
	if d.Up {
		up = 1
	}
	gauge(databaseUp, up, d.Name)
	gauge(databaseHeader, float64(d.Header), d.Name)
	for member, height := range d.Signed {
		gauge(databaseSigned, float64(height), d.Name, member)
	}
}
