// Package porttest has a serial port that is not there: characters take their time on it, and
// it has the control lines, buffers and errors that virtual ports of Linux lack.
//
// In a bubble of testing/synctest an hour at 300 baud takes no time.
package porttest
