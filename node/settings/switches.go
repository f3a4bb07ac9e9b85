package settings

// The settings that refuse writes: of the transaction, and of those to come.
const (
	ReadOnly        = "transaction_read_only"
	DefaultReadOnly = "default_transaction_read_only"
)

// Linearizable makes a statement see every write that any node acknowledged before it began.
const Linearizable = "weir.linearizable"

// Switches are the spellings of a setting that is on or off, OnOff how it is shown.
var (
	Switches = map[string]bool{
		"on": true, "true": true, "yes": true, "1": true, "t": true, "y": true,
		"off": false, "false": false, "no": false, "0": false, "f": false, "n": false,
	}
	OnOff = map[bool]string{true: "on", false: "off"}
)
