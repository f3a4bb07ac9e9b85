package parse

// unitAlias reports a word that PostgreSQL takes for the name of a column, and Flink for the unit
// of the interval before it. Only versions with legacy.FlinkSpellingsMisread send the notice.
func (t *translator) unitAlias(word string) {
	t.add(Notice{
		Message: word + " after an interval is a column alias here, as in PostgreSQL, so the " +
			"interval counts seconds",
		Hint: "Add AS and a name to use it as the unit.", UnitAlias: word,
	})
}
