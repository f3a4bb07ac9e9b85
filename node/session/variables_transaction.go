package session

import (
	"fmt"
	"strings"

	"weir/node/pgwire"
)

// Modes sets what BEGIN says of its block; "": nothing.
func (p Place) Modes(readOnly, isolation string) error {
	if readOnly != "" {
		p.Vars[ReadOnly] = readOnly
	}
	if isolation == "" {
		return nil
	}
	return p.isolation(Isolation, isolation)
}

// readOnly sets one of both. A block that has begun keeps its own; outside of a block each
// statement has the default.
func (p Place) readOnly(name, to string) error {
	on, known := switches[strings.ToLower(to)]
	switch {
	case !known:
		return notBoolean(name)
	case name == defaultReadOnly:
		p.Vars[defaultReadOnly] = onOff[on]
		if p.Block {
			return nil
		}
	case !p.Block: // of a transaction that ends with this statement
		return nil
	}
	p.Vars[ReadOnly] = onOff[on]
	return nil
}

// isolation sets the level of the block, which must not have read anything yet, or that of the
// blocks to come.
func (p Place) isolation(name, to string) error {
	if _, known := parseLevel(to); !known {
		return badLevel(name, to)
	}
	to = strings.ToLower(to)
	switch {
	case name == defaultIsolation:
		if p.Vars[name] = to; p.Block {
			return nil
		}
	case !p.Block: // of a transaction that ends with this statement
		return nil
	case p.Read && p.Vars[Isolation] != to:
		return &pgwire.Error{
			SQLState: "25001", Message: "SET TRANSACTION ISOLATION LEVEL must be called before any query",
		}
	}
	p.Vars[Isolation] = to
	return nil
}

func badLevel(name, to string) error {
	return &pgwire.Error{
		SQLState: "22023", Message: fmt.Sprintf("invalid value for parameter %q: %q", name, to),
		Hint: "Available values: serializable, repeatable read, read committed, read uncommitted.",
	}
}

// linearizable sets weir.linearizable. It is too late for a block that has chosen its state.
func (p Place) linearizable(to string) error {
	on, known := switches[strings.ToLower(to)]
	switch {
	case !known:
		return notBoolean(linearizable)
	case on && p.Pinned && p.Vars[linearizable] != onOff[on]:
		return &pgwire.Error{
			SQLState: "25001", Message: linearizable + " must be set before any query",
			Hint: "Set it before BEGIN.",
		}
	}
	p.Vars[linearizable] = onOff[on]
	return nil
}

func notBoolean(name string) error {
	return &pgwire.Error{
		SQLState: "22023", Message: fmt.Sprintf("parameter %q requires a Boolean value", name),
	}
}
