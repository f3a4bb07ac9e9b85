package session

import (
	"time"
)

// Activity knows what sessions do.
type Activity = activityActivity

// running notes that the session runs a statement, until the returned function is called.
func (s *session) running(text string) (done func(*error)) {
	start, ended := time.Now(), s.does.Runs(text)
	return func(err *error) {
		ended(s.TxStatus())
		s.Activity.Took(clipped(text), s.role, s.pid, time.Since(start))
		s.Activity.Ended(time.Since(start), Refusal(*err))
	}
}
