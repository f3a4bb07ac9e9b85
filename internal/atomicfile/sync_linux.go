package atomicfile

import "syscall"

// syncData is the flag that makes writes durable. It leaves out the time of modification.
const syncData = syscall.O_DSYNC
