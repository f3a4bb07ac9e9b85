package node

import (
	"weir/node/session"
	"weir/node/submit"
)

// Names that programs of others use, which have moved to packages of their own.
const (
	Database           = session.Database
	KeptBlocks         = submit.KeptBlocks
	MaxBlockStatements = 16 // on any network; newer rules allow more
	MaxCopyIntoTable   = session.MaxCopyIntoTable
	MaxSavepoints      = session.MaxSavepoints
	ValidBlocks        = submit.ValidBlocks
)
