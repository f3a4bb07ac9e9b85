package legacy

// INSERT, UPDATE, DELETE and COPY.
const (
	// WritesIgnoreJoinConditions: UPDATE ... FROM and DELETE ... USING ignore the conditions of inner
	// joins, and change the wrong rows.
	WritesIgnoreJoinConditions = fixedIn3 | screened
)
