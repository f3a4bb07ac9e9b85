package serialport

// SetMode waits for the client's turn and changes the line's mode. The change lasts until the
// client is closed.
func (c *Client) SetMode(m Mode) error {
	if err := m.Check(); err != nil || c.line.Mode() == m {
		return err
	}
	return c.configure(func(p Port) error {
		if err := p.SetMode(m); err != nil {
			return err
		}
		c.line.mu.Lock()
		defer c.line.mu.Unlock()
		c.line.mode, c.changedMode = m, true
		c.line.updateReadDelay()
		return nil
	})
}

// Set waits for the client's turn and switches a control line or the break condition.
func (c *Client) Set(s Signal, on bool) error {
	return c.configure(func(p Port) error {
		err := p.Set(s, on)
		if s == Break && err == nil {
			c.line.mu.Lock()
			defer c.line.mu.Unlock()
			c.inBreak = on
		}
		return err
	})
}

// Purge waits for the client's turn and discards unread input, unsent output or both.
func (c *Client) Purge(received, written bool) error {
	return c.configure(func(p Port) error { return p.Purge(received, written) })
}

// configure runs an operation on the port during the client's turn. No response is expected, so it
// releases the turn unless a request was already in progress.
func (c *Client) configure(do func(Port) error) error {
	l := c.line
	port, continued, err := l.begin(c)
	if err != nil {
		return err
	}
	err = do(port)
	l.end(c, port, 0)
	if !continued {
		c.Release()
	}
	return err
}

// restore reverts the mode and break that a departed client had set.
func (l *Line) restore(c *Client) {
	l.mu.Lock()
	port, mode := l.port, l.cfg.Mode
	for _, o := range l.clients {
		c.changedMode = c.changedMode && !o.changedMode // another client has also set the mode
	}
	if c.changedMode {
		l.mode = mode
		l.updateReadDelay()
	}
	l.mu.Unlock()
	if port == nil {
		return
	}
	if c.inBreak {
		_ = port.Set(Break, false)
	}
	if c.changedMode {
		if err := port.SetMode(mode); err != nil {
			l.cfg.Log("restoring the mode %s: %v", mode, err)
		}
	}
}
