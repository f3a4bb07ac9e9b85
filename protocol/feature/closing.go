package feature

// Final rows. See docs/spec/joint.md.
const (
	// AppendOnlyTables: a table or stream with append_only = true takes only inserts. A joint role
	// needs all its members to give that up.
	AppendOnlyTables Since = 5
	// FinalPeriods: the tables of a closing view are append-only and have the policies of its source.
	// close_period refuses a period without rows, has a deadline for failed rows, settles adjustments,
	// and records the rules and the inputs. An older closing view gains its new tables and columns
	// when create_closing_view is called again.
	FinalPeriods Since = 5
)
