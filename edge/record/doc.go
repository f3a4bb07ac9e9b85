// Package record defines the values that sources produce: records (messages, frames and lines) with
// their positions, and gaps where input is missing.
//
// It contains only data types, and must never depend on sources or relations.
package record
