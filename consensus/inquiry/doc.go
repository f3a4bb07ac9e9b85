// Package inquiry asks a running node how it stands among the others: whom it is connected to,
// whether it signs blocks, and how its clock goes.
//
//	a home -> Ask -> the node's HTTP API -> Standing
//
// It changes nothing, and judges nothing: node/checkup does.
package inquiry
