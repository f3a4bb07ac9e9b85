package config

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"
)

// Backup schedules encrypted backups.
type Backup struct {
	To       string   `toml:"to"` // empty: no schedule
	Identity string   `toml:"identity"`
	Interval Duration `toml:"interval"`
	Keep     int      `toml:"keep"`
	Erased   string   `toml:"erased"`
}

// MinBackupInterval is the shortest Backup.Interval.
const MinBackupInterval = time.Second

// DefaultBackup returns the defaults: hourly backups for a week, once To is set.
func DefaultBackup() Backup {
	return Backup{Interval: Duration(time.Hour), Keep: 7 * 24, Erased: "drop"}
}

// Resolve returns the path that a setting names, which is relative to the home. It leaves URLs and
// the empty string alone.
func Resolve(home, name string) string {
	if name == "" || filepath.IsAbs(name) || strings.Contains(name, "://") {
		return name
	}
	return filepath.Join(home, name)
}

func (b *Backup) check(s Storage) error {
	switch {
	case b.To == "":
	case b.Identity == "":
		return errors.New("backup.to needs backup.identity: create the file with weir keys identity")
	case time.Duration(b.Interval) < MinBackupInterval:
		return fmt.Errorf("backup.interval is %v, but must be at least %v", time.Duration(b.Interval),
			MinBackupInterval)
	case b.Keep < 0:
		return fmt.Errorf("backup.keep is %d, but must not be negative", b.Keep)
	case b.Erased != "drop" && b.Erased != "keep":
		return fmt.Errorf("backup.erased is %q, but must be drop or keep", b.Erased)
	case s.Backend != BackendPebble:
		return errors.New(
			"backup.to needs the storage backend pebble: no other can be copied while the node runs")
	}
	return nil
}

func (b *Backup) write(w *strings.Builder) {
	if b.To == "" {
		return
	}
	w.WriteString("# Scheduled, encrypted backups. Paths are relative to the home.\n[backup]\n")
	writeSetting(w, "s3://BUCKET/PREFIX or a directory. Empty: no schedule.", "to", b.To)
	writeSetting(w, "File with the key, from weir keys identity.", "identity", b.Identity)
	writeSetting(w, "Time between backups.", "interval", b.Interval)
	writeSetting(w, "Number of backups to keep. 0: all.", "keep", b.Keep)
	writeSetting(w, "drop or keep the backups that have erased rows.", "erased", b.Erased)
}
