package dml

// Corrected returns the streams whose rows the statement has retracted.
func (c *Change) Corrected() (streams []uint32) {
	for _, p := range c.parts {
		streams = append(streams, p.Corrected()...)
	}
	if c.w != nil && c.w.Corrected() != 0 {
		streams = append(streams, c.w.Corrected())
	}
	return streams
}
