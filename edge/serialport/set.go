package serialport

// SetMode changes how characters look on the wire, when it is the client's turn, until it leaves.
func (c *Client) SetMode(m Mode) error {
	if err := m.Check(); err != nil || c.line.Mode() == m {
		return err
	}
	return c.setting(func(p Port) error {
		if err := p.SetMode(m); err != nil {
			return err
		}
		c.line.mu.Lock()
		defer c.line.mu.Unlock()
		c.line.mode, c.set = m, true
		c.line.setRest()
		return nil
	})
}

// Set switches a control line or a break, when it is the client's turn.
func (c *Client) Set(s Signal, on bool) error {
	return c.setting(func(p Port) error {
		err := p.Set(s, on)
		if s == Break && err == nil {
			c.line.mu.Lock()
			defer c.line.mu.Unlock()
			c.broke = on
		}
		return err
	})
}

// Purge throws away what was not read or not sent, when it is the client's turn.
func (c *Client) Purge(received, written bool) error {
	return c.setting(func(p Port) error { return p.Purge(received, written) })
}

// setting does something to the port that no answer follows.
func (c *Client) setting(do func(Port) error) error {
	l := c.line
	port, more, err := l.begin(c)
	if err != nil {
		return err
	}
	err = do(port)
	l.end(c, port, 0)
	if !more {
		c.Release()
	}
	return err
}

// restore undoes what a client has set that has left.
func (l *Line) restore(c *Client) {
	l.mu.Lock()
	port, mode := l.port, l.cfg.Mode
	for _, o := range l.clients {
		c.set = c.set && !o.set // another has set it since
	}
	if c.set {
		l.mode = mode
		l.setRest()
	}
	l.mu.Unlock()
	if port == nil {
		return
	}
	if c.broke {
		_ = port.Set(Break, false)
	}
	if c.set {
		if err := port.SetMode(mode); err != nil {
			l.cfg.Log("going back to %s: %v", mode, err)
		}
	}
}
