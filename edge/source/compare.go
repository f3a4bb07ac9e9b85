package source

// Comparison is the result of comparing a table of a database with its replica in the network.
type Comparison struct {
	Table string `json:"table"`
	Equal bool   `json:"equal"`
	// Problem explains why the table could not be compared.
	Problem string `json:"problem,omitempty"`
	// Database and Network describe the rows as they were first read. While the database is written
	// to, they can differ even if Equal is set.
	Database Checksum `json:"database,omitzero"`
	Network  Checksum `json:"network,omitzero"`
	// Different is the number of keys whose rows differ, and Examples lists some of them.
	Different int64        `json:"different"`
	Examples  []Difference `json:"examples,omitempty"`
	// Changing is the number of rows that the database changed too often for them to be compared.
	Changing int64 `json:"changing"`
}

// Checksum summarises the rows of a table, regardless of their order.
type Checksum struct {
	Rows int64  `json:"rows"`
	Sum  string `json:"checksum"`
}

// Difference describes a key whose rows differ.
type Difference struct {
	Key    string `json:"key"`
	Reason string `json:"reason"`
}
