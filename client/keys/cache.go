package keys

import "sync"

// Cache holds loaded keys, so that a program asks for a passphrase once, and its goroutines share
// one try of a PIN. The zero value is empty.
type Cache struct {
	mu   sync.Mutex
	keys map[string]*Key
}

// Load returns the key with an id of the caller's choice, and calls load if it has none.
func (c *Cache) Load(id string, load func() (*Key, error)) (*Key, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k := c.keys[id]; k != nil {
		return k, nil
	}
	k, err := load()
	if err != nil {
		return nil, err
	}
	if c.keys == nil {
		c.keys = map[string]*Key{}
	}
	c.keys[id] = k
	return k, nil
}
