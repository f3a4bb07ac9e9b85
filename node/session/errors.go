package session

// Refusal turns a refusal into what a client sees; other errors stay as they are.
func Refusal(err error) error { return refusalOf(err) }
