package legacy

// Groups of bugs that have not been given their own names yet.
const (
	// Version1Bugs: statements differ from PostgreSQL, as for three-part names and float literals.
	Version1Bugs = fixedIn2 | screened
	// RowOrderBugs: rows lose their order, and volatile functions are evaluated repeatedly.
	RowOrderBugs = fixedIn3 | rowOrder
	// EnumOrderBugs: enums sort as text, and their labels are not validated.
	EnumOrderBugs = fixedIn3 | enumOrder
	// LaxStatements: clauses are ignored, and writes and ALTER TABLE are validated less.
	LaxStatements = fixedIn3 | screened
)
