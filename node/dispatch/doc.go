// Package dispatch divides the statements of a query text between a session and its extensions.
// An [Extension] adds statements that run only on this node, and that validators never parse.
//
//	text ─> tokens ─> each statement ─┬─> node/commands     PREPARE, LISTEN, cursors over queries
//	                                  ├─> node/replication  publications and slots
//	                                  ├─> node/subscribe    SUBSCRIBE and its cursors
//	                                  └─> node/session      all others
//
// A statement belongs to the first of these that accepts it. The session parses all that are left
// in one call, so a syntax error anywhere in the text prevents every statement from running. The
// accepted statements are replaced by spaces, which preserves the positions in its errors.
//
// A text that concerns no extension, such as a single SELECT or INSERT, must never be tokenised
// here: it goes straight to the session and its plan cache.
package dispatch
