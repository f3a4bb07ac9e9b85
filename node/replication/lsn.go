package replication

import (
	"fmt"
	"strconv"
	"strings"

	"weir/node/pgwire"
)

// LSN is a log sequence number: a height in the upper bits, and the number of a message within that
// block's transaction in the lower bits.
type LSN uint64

// Numbering of the messages of a block. Each change occupies two numbers and is sent with the
// second, for compatibility with positions that clients have stored. The Relation message before a
// change has the same LSN as the change, because whether it is sent depends on the connection.
const (
	heightShift = 24
	beginNumber = 1
	firstChange = 2
	endNumber   = 1<<heightShift - 1 // the COMMIT message, and the end of the block
	// commitNumber is the commit position, which the BEGIN message announces.
	commitNumber = endNumber - 1
)

// MaxChanges is the largest number of changes in one block. Exceeding it is SQLSTATE 54000.
const MaxChanges = (commitNumber - firstChange) / 2

func at(height int64, number uint64) LSN { return LSN(uint64(height)<<heightShift | number) }

// End returns the position after all changes up to height.
func End(height int64) LSN { return at(height, endNumber) }

// after returns the last height that a client at this position has received completely.
func (l LSN) after() int64 {
	height := int64(l >> heightShift)
	if l&endNumber < commitNumber {
		height--
	}
	return max(0, height)
}

// String formats the LSN as PostgreSQL does.
func (l LSN) String() string { return fmt.Sprintf("%X/%X", uint32(l>>32), uint32(l)) }

// parseLSN parses the format of LSN.String.
func parseLSN(text string) (LSN, error) {
	high, low, ok := strings.Cut(text, "/")
	h, err := strconv.ParseUint(high, 16, 32)
	l, bad := strconv.ParseUint(low, 16, 32)
	if !ok || err != nil || bad != nil || h>>31 != 0 {
		return 0, &pgwire.Error{
			SQLState: "22P02", Message: fmt.Sprintf("invalid input syntax for type pg_lsn: %q", text),
		}
	}
	return LSN(h<<32 | l), nil
}

// snapshotName returns the identifier of the state at height for SET TRANSACTION SNAPSHOT.
func snapshotName(height int64) string { return fmt.Sprintf("h%d", height) }

// parseSnapshot returns the height that a snapshot identifier names.
func parseSnapshot(name string) (int64, error) {
	digits, ok := strings.CutPrefix(name, "h")
	height, err := strconv.ParseInt(digits, 10, 64)
	if !ok || err != nil || height < 0 {
		return 0, &pgwire.Error{
			SQLState: "22023", Message: fmt.Sprintf("invalid snapshot identifier: %q", name),
			Hint: "The snapshot of block 8123 is 'h8123'.",
		}
	}
	return height, nil
}
