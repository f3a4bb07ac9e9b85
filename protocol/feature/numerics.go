package feature

// Numbers.
const (
	// WideNumerics: a numeric can have more than 38 digits, or be NaN or infinite, and no operation
	// rounds it to 38 digits. Its modifier can be any that PostgreSQL 15 has.
	WideNumerics Since = 4
)
