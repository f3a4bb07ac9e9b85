package wasm

import (
	"context"
	"errors"
	"strings"

	"github.com/tetratelabs/wazero/api"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// SQLSTATEs of this package, besides 54000 (work or another limit), 54001 (call stack), 0A000
// (unsupported feature or type), 42883 (missing export), and those of invalid values.
const (
	StateInvalid  = instrument.StateInvalid // an invalid module, or an export of the wrong type
	StateTrap     = "38000"                 // external_routine_exception
	StateProtocol = "39000"                 // a violation of the calling convention
	StateInternal = "XX000"                 // a defect in the engine
)

// maxMessageBytes is the length to which the message of weir.fail is cut.
const maxMessageBytes = 512

func workExceeded(limit int64) *value.Error {
	return value.Errorf(value.StateTooLarge,
		"WebAssembly function exceeds the limit of %d units of work", limit)
}

func loadExceeded(limit int64) *value.Error {
	return value.Errorf(value.StateTooLarge,
		"loading the WebAssembly module exceeds the limit of %d units of work", limit)
}

func violation(format string, args ...any) *value.Error {
	return value.Errorf(StateProtocol, "WebAssembly function "+format, args...)
}

// engineError classifies an error of a call. All traps share one SQLSTATE, because engines do not
// distinguish the same kinds of trap. wazero does not export the type of its traps.
func engineError(err error) *value.Error {
	if failed, ok := errors.AsType[*value.Error](err); ok {
		return failed
	}
	line, _, _ := strings.Cut(err.Error(), "\n")
	if trap, ok := strings.CutPrefix(line, "wasm error: "); ok {
		return value.Errorf(StateTrap, "WebAssembly function trapped: %s", trap)
	}
	return value.Errorf(StateInternal, "WebAssembly engine failed: %s", line)
}

// fail implements weir.fail(sqlstate, message, length). A host function aborts a call by
// panicking, which wazero turns into the error of the call.
func fail(_ context.Context, caller api.Module, args []uint64) {
	if memory := caller.ExportedMemory(instrument.ExportMemory); memory != nil {
		state, stateOK := memory.Read(uint32(args[0]), 5)
		message, messageOK := memory.Read(uint32(args[1]), min(uint32(args[2]), maxMessageBytes))
		if stateOK && messageOK {
			panic(userError(string(state), string(message)))
		}
	}
	panic(violation("called weir.fail with an address outside its memory"))
}

// userError admits only the classes that describe a problem with the data. Clients act on others:
// they retry after 40001, for example.
func userError(state, message string) *value.Error {
	switch state[:2] {
	case "22", "23", "38", "P0":
		if strings.Trim(state, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" {
			message = strings.ToValidUTF8(strings.ReplaceAll(message, "\x00", " "), "?")
			return &value.Error{SQLState: state, Msg: message}
		}
	}
	return violation("called weir.fail with %q, which is no SQLSTATE of class 22, 23, 38 or P0", state)
}
