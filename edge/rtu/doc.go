// Package rtu implements the master of Modbus RTU, for the modbus: source and for the Modbus bridge
// of package serialserver.
//
// An RTU response carries no transaction number and no register address, only a unit, a function
// and a length. A response that arrives after its timeout can therefore look exactly like the
// response to the next request. Waiting or draining the line only makes that less likely, and the
// Modbus libraries do no more than that.
//
// A Master instead remembers every unanswered request, and relies on one fact: a unit answers in
// order, and each request at most once. A response thus settles the oldest request that it fits,
// and all requests before that one. A request is sent only if no unanswered one has a response of
// the same form. Otherwise the Master first sends a probe, which is a read with a response of
// another form. Any response to the probe, even an exception, shows that the earlier response has
// arrived or never will.
//
// The package must never return a response that could belong to an earlier request, and must never
// open a port or a socket.
package rtu
