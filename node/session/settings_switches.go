package session

// The settings that refuse writes: of the transaction, and of those to come.
const (
	ReadOnly        = "transaction_read_only"
	defaultReadOnly = "default_transaction_read_only"
)

// linearizable makes a statement see every write that any node acknowledged before it began.
const linearizable = "weir.linearizable"

// switches are the spellings of a setting that is on or off, onOff how it is shown.
var (
	switches = map[string]bool{
		"on": true, "true": true, "yes": true, "1": true, "t": true, "y": true,
		"off": false, "false": false, "no": false, "0": false, "f": false, "n": false,
	}
	onOff = map[bool]string{true: "on", false: "off"}
)
