// Package explicit rewrites the text of a statement so that it no longer depends on session
// settings: literals get explicit UTC offsets, and conversions name their time zone. This is needed
// because validators of protocol versions 1 and 2 run every statement under the default settings.
//
// Each edit preserves the statement's meaning under the session's settings. The text is edited and
// bound again until no statement.SettingUse remains. A statement that cannot be fully rewritten is
// rejected and must never be sent.
package explicit
