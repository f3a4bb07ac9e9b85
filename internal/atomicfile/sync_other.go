//go:build !linux

package atomicfile

import "os"

// syncData is the flag that makes writes durable.
const syncData = os.O_SYNC
