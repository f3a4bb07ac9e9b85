package session

// The settings that make the current transaction, and later ones, read-only.
const (
	transactionReadOnly = "transaction_read_only"
	defaultReadOnly     = "default_transaction_read_only"
)

// linearizable makes a statement see every write that any node acknowledged before it began.
const linearizable = "weir.linearizable"

// boolSpellings lists the accepted values of a Boolean setting, and onOff how SHOW displays them.
var (
	boolSpellings = map[string]bool{
		"on": true, "true": true, "yes": true, "1": true, "t": true, "y": true,
		"off": false, "false": false, "no": false, "0": false, "f": false, "n": false,
	}
	onOff = map[bool]string{true: "on", false: "off"}
)
