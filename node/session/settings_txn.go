package session

import (
	"fmt"
	"strings"

	"weir/node/pgwire"
)

// The settings that DEFERRABLE changes.
const (
	transactionDeferrable = "transaction_deferrable"
	defaultDeferrable     = "default_transaction_deferrable"
)

// SetModes applies the modes of BEGIN. An empty string leaves the mode unchanged.
func (p varScope) SetModes(readOnly, isolation, deferrable string) error {
	if deferrable != "" {
		p.Vars[transactionDeferrable] = deferrable
	}
	if readOnly != "" {
		if err := p.setReadOnly(transactionReadOnly, readOnly); err != nil {
			return err
		}
	}
	if isolation == "" {
		return nil
	}
	return p.setIsolation(transactionIsolation, isolation)
}

// setReadOnly sets transaction_read_only or its default. Changing the default does not affect an
// open transaction. Outside a transaction, each statement uses the default.
func (p varScope) setReadOnly(name, to string) error {
	on, known := boolSpellings[strings.ToLower(to)]
	switch {
	case !known:
		return notBoolean(name)
	case name == defaultReadOnly:
		p.Vars[defaultReadOnly] = onOff[on]
		if p.InTxn {
			return nil
		}
	case !p.InTxn: // it would apply only to this statement
		return nil
	case !on && p.Vars[name] == "on" && (p.HasRead || p.InSavepoint):
		return &pgwire.Error{
			SQLState: "25001",
			Message:  "transaction read-write mode must be set before any query or savepoint",
		}
	}
	p.Vars[transactionReadOnly] = onOff[on]
	return nil
}

// setDeferrable sets transaction_deferrable or its default.
func (p varScope) setDeferrable(name, to string) error {
	on, known := boolSpellings[strings.ToLower(to)]
	if !known {
		return notBoolean(name)
	}
	if p.Vars[name] = onOff[on]; !p.InTxn {
		p.Vars[transactionDeferrable] = p.Vars[defaultDeferrable]
	}
	return nil
}

// setIsolation sets the isolation level of the open transaction, which must not have read anything
// yet, or the default for later transactions.
func (p varScope) setIsolation(name, to string) error {
	if _, known := parseLevel(to); !known {
		return badLevel(name, to)
	}
	to = strings.ToLower(to)
	switch {
	case name == defaultIsolation:
		if p.Vars[name] = to; p.InTxn {
			return nil
		}
	case !p.InTxn: // it would apply only to this statement
		return nil
	case p.HasRead && p.Vars[transactionIsolation] != to:
		return &pgwire.Error{
			SQLState: "25001", Message: "SET TRANSACTION ISOLATION LEVEL must be called before any query",
		}
	}
	p.Vars[transactionIsolation] = to
	return nil
}

func badLevel(name, to string) error {
	return &pgwire.Error{
		SQLState: "22023", Message: fmt.Sprintf("invalid value for parameter %q: %q", name, to),
		Hint: "Available values: serializable, repeatable read, read committed, read uncommitted.",
	}
}

// setLinearizable sets weir.linearizable. It cannot be enabled once the transaction has chosen its
// snapshot.
func (p varScope) setLinearizable(to string) error {
	on, known := boolSpellings[strings.ToLower(to)]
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
