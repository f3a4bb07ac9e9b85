package rfc2217

// Options holds the state of Telnet option negotiation on a connection. It accepts Binary, GoAhead
// and ComPort, and refuses all other options.
type Options struct {
	we, they       [ComPort + 1]bool
	asked, askedOf [ComPort + 1]bool
}

func known(option byte) bool { return option == Binary || option == GoAhead || option == ComPort }

// AppendBegin appends the opening negotiation, which is the same for both ends.
func (o *Options) AppendBegin(to []byte) []byte {
	for _, option := range []byte{Binary, GoAhead, ComPort} {
		o.asked[option], o.askedOf[option] = true, true
		to = AppendOption(AppendOption(to, Will, option), Do, option)
	}
	return to
}

// Port reports whether the ComPort option has been agreed in either direction.
func (o *Options) Port() bool { return o.we[ComPort] || o.they[ComPort] }

// AppendReply appends the reply to an option negotiation, if one is due. A reply to our own request
// is not answered, because the two ends would otherwise loop forever.
func (o *Options) AppendReply(to []byte, e Event) []byte {
	yes, no, on, asked := byte(Will), byte(Wont), &o.we, &o.asked
	if e.Verb == Will || e.Verb == Wont {
		yes, no, on, asked = Do, Dont, &o.they, &o.askedOf
	}
	wanted := e.Verb == Do || e.Verb == Will
	if !known(e.Option) {
		if wanted {
			to = AppendOption(to, no, e.Option)
		}
		return to
	}
	was, answer := on[e.Option], !asked[e.Option]
	on[e.Option], asked[e.Option] = wanted, false
	switch {
	case !answer || was == wanted:
		return to
	case wanted:
		return AppendOption(to, yes, e.Option)
	}
	return AppendOption(to, no, e.Option)
}
