// Package web contains the web console: static pages that a node or a light node serves. There is
// no build step; the browser receives these files as they are.
//
//	lib/live.js     one block stream per browser and the requests to the node ──► shared state
//	lib/*.js        components: counters, the block ticker, tables, circuits, the proof viewer
//	pages/*.js      one file per page, which renders the shared state
//	packages/       preact, htm and dagre, unmodified, with their licences
//
// To prevent cross-site scripting, pages put user data only into text nodes and attributes, never
// into markup, and display control characters as escapes. Nothing is fetched from another host.
// Tests enforce both rules.
package web
