// Package cli contains what the command-line programs have in common: exit statuses, usage errors,
// text and JSON output, the headings of flags, and the generator of the command reference. It
// must not contain the logic of any command.
package cli
