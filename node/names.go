package node

import (
	"weir/node/session"
	"weir/node/submit"
)

// These constants are defined in other packages. They remain here because they are part of the
// released API.
const (
	Database           = session.Database
	KeptBlocks         = submit.KeptBlocks
	MaxBlockStatements = 16 // allowed on every network; newer protocol versions allow more
	MaxCopyIntoTable   = session.MaxCopyIntoTable
	MaxSavepoints      = session.MaxSavepoints
	ValidBlocks        = submit.ValidBlocks
)
