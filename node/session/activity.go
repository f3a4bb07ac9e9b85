package session

import (
	"time"
)

// trackStatement records that the session is running a statement, until the returned function is
// called with the statement's error.
func (s *session) trackStatement(text string) (done func(*error)) {
	start, ended := time.Now(), s.activity.beginStatement(text)
	return func(err *error) {
		ended(s.TxStatus())
		s.Activity.logIfSlow(truncateStatement(text), s.role, s.pid, time.Since(start))
		s.Activity.reportDone(time.Since(start), Refusal(*err))
	}
}
