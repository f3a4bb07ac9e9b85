package legacy

// Links between networks. See docs/sql/links.md.
const (
	// StaleLinksAreRead: writes read a linked relation however far it is behind its source, and while
	// its link is paused or frozen. Fix: they fail beyond the option max_lag, which is one minute by
	// default. Test: app/execute.TestStaleLinks.
	StaleLinksAreRead = fixedIn5
)
