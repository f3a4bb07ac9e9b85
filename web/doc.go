// Package web contains the web console: static pages that a node or a light node serves. There is
// no build step; the browser receives these files as they are.
//
//	lib/live.js     one block stream per browser and the requests to the node ──► shared state
//	lib/*.js        components: counters, the block ticker, tables, charts, the proof viewer
//	pages/*.js      one file per page, which renders the shared state
//	packages/       preact, htm, dagre, uPlot and parts of @noble, unmodified, with their licences
//
// Below /db/NAME/ the same files show a private database. All requests pass through lib/node.js,
// which puts that prefix in front of them.
//
// A value from a row never passes through a JavaScript number on its way to text: lib/decimal.js
// does the arithmetic.
//
// The console writes only by signing a transaction with a key that the user has loaded into the
// page (lib/signer.js). That key is never sent or stored. lib/write.js follows the transaction
// until it is decided.
//
// To prevent cross-site scripting, pages put user data only into text nodes and attributes, never
// into markup, and display control characters as escapes. Nothing is fetched from another host.
// Tests enforce both rules.
package web
