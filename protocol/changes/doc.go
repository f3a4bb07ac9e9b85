// Package changes tells operators what a protocol version changes for their network. It must never
// decide how a block is executed.
//
// Its tests generate the manual's lists of differences ("make generate"), from notes.md and from
// the comments of the constants in packages legacy and feature. Such a comment is plain text:
// "Name: the bug or the addition.", followed by any of these parts, in this order:
//
//   - "Fix: ...", if neither the symptom nor PostgreSQL implies the new behaviour.
//   - "Old views keep it.", if an existing materialized view has the bug until it is replaced.
//   - "Old objects: ...", for what else outlives the upgrade, and what to do, in full sentences.
//   - "Test: ...", which the manual omits.
//
// The comment of a const block is the subject of its constants, and can end with "See docs/...".
package changes
