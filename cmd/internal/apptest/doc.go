// Package apptest runs the tests of an application for weir test.
//
// It infers the organisations and roles that the definitions need (layout.go), installs them in a
// node.Sandbox (install.go), and forks that for each file of tests and again for each test
// (run.go). script.go reads the files, and compare.go describes how results differ.
// databases.go adds private databases.
//
// It must never open a socket or write a file, and a mistake in a test must never let it pass.
package apptest
