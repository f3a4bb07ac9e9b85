package mqtt

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"weir/internal/atomicfile"
)

const stateFile = "mqtt-session.json"

// state is what the source knows about its session at the broker.
type state struct {
	// Topics lists the configured filters whose retained messages have been requested.
	Topics []string `json:"topics"`
	// Filters lists the subscriptions that the session may have.
	Filters []string `json:"filters"`
	// Asked and Granted are the QoS of the subscriptions. Granted is the lowest one.
	Asked   byte `json:"asked"`
	Granted byte `json:"granted"`
	// Connected is the last time at which the subscriptions were known to work, or zero.
	Connected time.Time `json:"connected,omitzero"`
	// LastQoS0 is when a message that was published with QoS 0 last arrived.
	LastQoS0 time.Time `json:"last_qos_0,omitzero"`
	// Loss is the cause of a gap that began at Connected, and ends with the next subscription.
	Loss string `json:"loss,omitempty"`
}

// load reads the state from dir, if there is one.
func (s *state) load(dir string) error {
	if dir == "" {
		return nil
	}
	path := filepath.Join(dir, stateFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = json.Unmarshal(text, s)
	}
	if err != nil {
		return fmt.Errorf("read the state of the MQTT session: %w; delete %s to go on without it, which "+
			"may repeat retained messages and hide a lost session", err, path)
	}
	return nil
}

func (s *state) save(dir string) error {
	if dir == "" {
		return nil
	}
	text, err := json.Marshal(s)
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err == nil {
		err = atomicfile.Write(filepath.Join(dir, stateFile), text)
	}
	if err != nil {
		return &receiverError{fmt.Errorf("store the state of the MQTT session: %w", err)}
	}
	return nil
}
