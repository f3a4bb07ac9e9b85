// Package explicit rewrites a statement so that it means under the default settings what it meant
// under those of its session: literals get their offsets, and conversions name their time zone.
// Validators of protocol versions 1 and 2 know no other settings.
//
// Each edit keeps the meaning under the session's settings. The text is bound again until it has no
// statement.SettingUse left, so what cannot be rewritten is refused and never sent.
package explicit
