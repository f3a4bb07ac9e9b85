package settings

// Register is a value to poll from a device. Name is the column that receives it.
type Register struct {
	Name string `toml:"name"`
	// At is the Modbus register number: 40001 is the first holding register, and 30001 the first input
	// register. If Kind is set, At is the zero-based protocol address instead.
	At   int    `toml:"at"`
	Kind string `toml:"kind"` // holding or input
	// Type is the encoding of the value: u16, i16, u32, i32, u64, i64, f32 or f64.
	Type string `toml:"type"`
	// Order is the byte order: abcd, cdab, badc or dcba.
	Order string `toml:"order"`
	Scale int    `toml:"scale"` // power of ten to multiply by: -2 turns 1234 into 12.34
	Code  string `toml:"code"`  // OBIS code, such as 1.8.0
}
