package bind

import "weir/protocol/legacy"

// legacySessionGap reports whether rows that are exactly one gap apart are in different sessions,
// and warns of that.
func (b *binder) legacySessionGap() bool {
	splits := b.rules.Has(legacy.SessionSplitsAtGap)
	if splits {
		b.unmeteredNotice("on this protocol version, rows that are exactly one gap apart are in "+
			"different sessions", "Use GROUP BY SESSION, or upgrade to version 4.")
	}
	return splits
}

// legacyWithin reports whether a match can last exactly as long as WITHIN, and warns of that.
func (b *binder) legacyWithin() bool {
	inclusive := b.rules.Has(legacy.WithinIsInclusive)
	if inclusive {
		b.unmeteredNotice("on this protocol version, a match can last exactly as long as WITHIN",
			"Subtract a microsecond from the interval, or upgrade to version 4.")
	}
	return inclusive
}
