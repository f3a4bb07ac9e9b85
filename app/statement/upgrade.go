package statement

import (
	"regexp"
	"strconv"
	"strings"

	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/sql/parse"
)

// maxUpgradeBytes limits the text of an upgrade's statement, as protocol version 1 does for any.
const maxUpgradeBytes = 64 << 10

// The shapes of an upgrade's statements; see shapeOf. They leave no room for a subquery, a join or
// another relation, so the defects of old versions in planning and executing those cannot matter.
var (
	// Version 1 is upgraded through two tables.
	writesUpgradeTable = matcher(
		`^(drop table( if exists)? protocol_(upgrade|owners)|` +
			`(create table( if not exists)?|insert into|update|delete from) protocol_(upgrade|owners)` +
			`( (0|''|\$\d+|null|[(),=]|::|version|height|note|validator|organisation|admin_key|int|` +
			`integer|bigint|text|primary|key|values|on|conflict|do|nothing|update|set|excluded \.|` +
			`where|and))*)$`)

	proposes     = matcher(`^call propose \( '' \)$`)
	callsUpgrade = matcher(`^call upgrade \( 0 , 0( , (''|null)){0,2} \)$`)
	votes        = matcher(`^call vote \( 0 , (true|false) \)$`)
	// A node announces its version. The other statement changes nothing, but makes an idle network
	// produce the blocks up to the upgrade's height.
	advances = matcher(`^(call supports \( 0 \)|create schema if not exists public)$`)
)

// matcher returns a function that tests a shape against a pattern.
func matcher(pattern string) func(shape string) bool {
	//weir:superlinear all patterns are constants, so matching is linear in the text
	re := regexp.MustCompile(pattern)
	return func(shape string) bool {
		//weir:superlinear the pattern is one of those constants
		return re.MatchString(shape)
	}
}

// ForUpgrade reports whether a statement is one of those that upgrade a network with the given
// rules. If it is a vote in favour, approves is the proposal, which the caller must check with
// SchedulesUpgrade. A vote against any proposal is accepted, since it may make room for another.
func ForUpgrade(text string, r protocol.Rules) (approves int64, ok bool) {
	shape, literals := shapeOf(text)
	switch {
	case !r.Supports(feature.Members):
		return 0, writesUpgradeTable(shape)
	case proposes(shape):
		return 0, SchedulesUpgrade(literals[0])
	case votes(shape) && strings.Contains(shape, "true"):
		approves, err := strconv.ParseInt(literals[0], 10, 64)
		return approves, err == nil
	}
	return 0, votes(shape) || advances(shape)
}

// SchedulesUpgrade reports whether the statement of a proposal is a call of upgrade.
func SchedulesUpgrade(text string) bool {
	shape, _ := shapeOf(text)
	return callsUpgrade(shape)
}

// shapeOf returns the tokens of a statement, separated by spaces, with 0 for each number and two
// quotes for each string, and the values of those literals. The shape is empty for a text with a
// backslash, because old versions read some escapes differently.
func shapeOf(text string) (shape string, literals []string) {
	if len(text) > maxUpgradeBytes || strings.Contains(text, `\`) {
		return "", nil
	}
	tokens, err := parse.Tokens(text)
	if err != nil {
		return "", nil
	}
	words := make([]string, len(tokens))
	for i, t := range tokens {
		switch source := text[t.Start:t.End]; t.Kind {
		case parse.Number:
			words[i], literals = "0", append(literals, source)
		case parse.String:
			words[i], literals = "''", append(literals, t.Text)
		case parse.Word:
			words[i] = t.Text
		default: // a quoted name keeps its quotes, and so matches no shape
			words[i] = source
		}
	}
	return strings.TrimSuffix(strings.Join(words, " "), " ;"), literals
}
