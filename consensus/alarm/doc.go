// Package alarm finds in CometBFT's log that consensus has failed for good, or cannot write its
// write-ahead log: CometBFT goes on serving after that and offers no other sign.
// Lines of its log go in, one error comes out.
package alarm
