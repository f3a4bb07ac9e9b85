package fn

// Caller is what a statement knows of its client besides the role. A nil *Caller has neither a
// subject nor settings.
type Caller struct {
	// Subject is the value of current_subject(), or "" for NULL. The client cannot choose it.
	Subject string
	// SessionRole is the value of session_user after SET ROLE, and otherwise empty.
	SessionRole string
	// Settings are custom settings such as app.tenant, by lower-case name. The client chooses them.
	Settings map[string]string
}

// GetSubject returns the subject, or "" if there is none.
func (c *Caller) GetSubject() string {
	if c == nil {
		return ""
	}
	return c.Subject
}

// GetSessionRole returns SessionRole, or "" if c is nil.
func (c *Caller) GetSessionRole() string {
	if c == nil {
		return ""
	}
	return c.SessionRole
}

// GetSettings returns the settings, which must not be changed.
func (c *Caller) GetSettings() map[string]string {
	if c == nil {
		return nil
	}
	return c.Settings
}
