package memory

import "context"

// SmallStep is the memory up to which a Step needs no account.
const SmallStep = 8 << 20

// Step accounts for work that the protocol bounds, such as planning a statement or running it in a
// transaction. Each does not apply to it, since validators would accept the statement. Ordinary
// steps stay below SmallStep, and never touch the pool. Its calls must not overlap.
type Step struct {
	Pool *Pool // may be nil

	account *Account
	err     error
}

// Watch is like Account.Set. After an error, it always fails.
func (s *Step) Watch(bytes int64) error {
	if s.account == nil && bytes > SmallStep && s.Pool != nil {
		s.account = s.Pool.Start()
		s.account.bounded = true
	}
	if s.err == nil {
		s.err = s.account.Set(context.Background(), bytes)
	}
	return s.err
}

// Close releases the memory.
func (s *Step) Close() { s.account.Close() }

// Cause returns err, the outcome of the step, or else the refusal of Watch that has led to it.
func (s *Step) Cause(err error) error {
	if err != nil && s.err != nil {
		return s.err
	}
	return err
}
