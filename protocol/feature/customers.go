package feature

// Identities other than roles. See docs/spec/customers.md.
const (
	// Subjects: a transaction can name the customer for whom it acts, and expressions can call
	// current_subject.
	Subjects Since = 4
	// CustomSettings: SET STATEMENT can carry settings such as app.tenant, and writes and definitions
	// can call current_setting.
	CustomSettings Since = 4
)
