package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"

	"weir/client/api"
	"weir/internal/invariant"
)

// The SQLSTATEs that the server itself gives; all others come from the backend.
const (
	stateTooLong   = "54000" // program_limit_exceeded
	stateBadInput  = "22023" // invalid_parameter_value
	stateBusy      = "53300" // too_many_connections
	stateCancelled = "57014" // query_canceled
	stateInternal  = "XX000" // internal_error
	stateTrouble   = "58000" // system_error
	stateUnknown   = "08007" // transaction_resolution_unknown
	stateNoSuch    = "42704" // undefined_object
)

// stateNoCapacity is insufficient_resources, which the backend gives under overload.
const stateNoCapacity = "53000"

// refuse builds an error that the server itself found.
func refuse(status int, sqlstate, message, hint string) *api.Error {
	return &api.Error{Status: status, SQLState: sqlstate, Message: message, Hint: hint}
}

// tooLong is the refusal of a request body.
func tooLong(what string) *api.Error {
	return refuse(http.StatusRequestEntityTooLarge, stateTooLong, what+" is too long", "")
}

// asError turns whatever a handler returned into what the caller may read.
func asError(err error, log *slog.Logger) *api.Error {
	var known *api.Error
	switch {
	case errors.As(err, &known):
		return known
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return refuse(http.StatusGatewayTimeout, stateCancelled,
			"the request timed out", "Try again.")
	}
	log.Error("a request failed on this node", "error", err)
	if _, panicked := errors.AsType[*invariant.Panic](err); panicked {
		return internalError()
	}
	return refuse(http.StatusInternalServerError, stateTrouble,
		"internal error of this node", "See its log, or ask another node.")
}

// internalError is the answer to a request that has panicked.
func internalError() *api.Error {
	return refuse(http.StatusInternalServerError, stateInternal,
		"internal error of this node", "This is a bug. Please report it, with the node's log.")
}

// writeError sends e. An error without a status is the caller's: 422.
func writeError(w http.ResponseWriter, e *api.Error) {
	status := e.Status
	if status == 0 {
		status = http.StatusUnprocessableEntity
	}
	setRetryAfter(w, status, e.SQLState)
	writeJSON(w, status, e)
}

// setRetryAfter tells the caller when to repeat a request that was refused for lack of capacity.
func setRetryAfter(w http.ResponseWriter, status int, sqlstate string) {
	if status == http.StatusServiceUnavailable || sqlstate == stateNoCapacity {
		w.Header().Set("Retry-After", "1")
	}
}

// writeJSON sends v. A failure to write means that the caller is gone.
func writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(v)
}
