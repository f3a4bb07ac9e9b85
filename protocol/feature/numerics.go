package feature

// Numbers. See docs/spec/numerics.md.
const (
	// WideNumerics: a numeric can have more than 38 digits, or be NaN or infinite, and no operation
	// rounds it to 38 digits. Its modifier can be any that PostgreSQL 15 has.
	// Old objects: Materialized views, defaults, generated columns, checks and functions keep rounding
	// to 38 digits unless an operand has more. Replace them. An index on an expression that computes a
	// numeric or uses a JSON path still enforces uniqueness and serves ON CONFLICT, but no lookups.
	// Create it again, and drop the old one.
	WideNumerics Since = 4
)
