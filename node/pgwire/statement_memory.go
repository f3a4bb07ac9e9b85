package pgwire

import "context"

// MemoryAccount is a session's share of the memory of its node.
type MemoryAccount interface {
	// Set records the total, or returns an error if the node cannot afford it.
	Set(ctx context.Context, bytes int64) error
	// Shrink lowers the total.
	Shrink(bytes int64)
}

// Sized is a Prepared that knows the memory of its plan, which a short text can make very large.
type Sized interface{ PlanBytes() int64 }

// FreeStatementBytes is the memory of a session's named statements that needs no account.
const FreeStatementBytes = 4 << 20

// bytes estimates the memory of a statement, which may be nil.
func (s *statement) bytes() int64 {
	if s == nil {
		return 0
	}
	return s.planBytes + int64(len(s.text))
}

// reserveStatement must succeed before a statement is kept under a name.
func (c *conn) reserveStatement(name string, s *statement) error {
	if p, ok := s.prepared.(Sized); ok {
		s.planBytes = p.PlanBytes()
	}
	bytes := c.statementBytes + s.bytes() - FreeStatementBytes
	if name == "" || bytes <= 0 || c.server.config.OpenAccount == nil {
		return nil
	}
	if c.memory == nil {
		c.memory = c.server.config.OpenAccount()
	}
	if err := c.memory.Set(c.ctx, bytes); err != nil {
		e := errorf(stateTooMany, "the prepared statements of the session need too much memory")
		e.Detail = "They count as one query: " + err.Error() + "."
		e.Hint = "Deallocate some of them."
		return e
	}
	return nil
}

// putStatement makes every change to c.statements. A nil s removes the name.
func (c *conn) putStatement(name string, s *statement) {
	if name != "" {
		c.statementBytes += s.bytes() - c.statements[name].bytes()
	}
	if s != nil {
		c.statements[name] = s
		return
	}
	if delete(c.statements, name); c.memory != nil {
		c.memory.Shrink(max(0, c.statementBytes-FreeStatementBytes))
	}
}

func (c *conn) deallocateAll() {
	for name := range c.statements {
		c.putStatement(name, nil)
	}
}
