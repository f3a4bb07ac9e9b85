package client

// Together is the former name of [TableChange].
//
// Deprecated: Use TableChange.
type Together = TableChange

// Unplaced is the former name of [UntrackedLane].
//
// Deprecated: Use UntrackedLane.
type Unplaced = UntrackedLane

// Refused is the former name of [IsRowError].
//
// Deprecated: Use IsRowError.
func Refused(err error) bool { return IsRowError(err) }

// Moved is the former name of [IsLaneConflict].
//
// Deprecated: Use IsLaneConflict.
func Moved(err error) bool { return IsLaneConflict(err) }
