package mqtt

import (
	"fmt"
	"slices"
	"strings"
)

// pattern returns the part of a filter that is matched against topics. It lacks the prefix of a
// shared subscription, or of the similar subscriptions of EMQX.
func pattern(filter string) string {
	switch first, rest, _ := strings.Cut(filter, "/"); first {
	case "$share":
		_, rest, _ = strings.Cut(rest, "/")
		return rest
	case "$queue", "$exclusive":
		return rest
	}
	return filter
}

func validFilter(filter string) bool {
	levels := strings.Split(pattern(filter), "/")
	for i, level := range levels {
		if strings.ContainsAny(level, "+#") && level != "+" && (level != "#" || i < len(levels)-1) {
			return false
		}
	}
	return pattern(filter) != ""
}

// overlap reports whether some topic matches both patterns. A topic is a pattern without wildcards.
func overlap(a, b string) bool {
	if strings.HasPrefix(a, "$") != strings.HasPrefix(b, "$") {
		return false // wildcards do not match the broker's own topics
	}
	for {
		x, restA, moreA := strings.Cut(a, "/")
		y, restB, moreB := strings.Cut(b, "/")
		switch {
		case x == "#" || y == "#":
			return true
		case x != y && x != "+" && y != "+":
			return false
		case !moreA || !moreB: // a/# also matches a
			return moreA == moreB || restA == "#" || restB == "#"
		}
		a, b = restA, restB
	}
}

// overlapsAny reports whether a topic or pattern overlaps one of filters.
func overlapsAny(filters []string, topic string) bool {
	return slices.ContainsFunc(filters, func(f string) bool { return overlap(pattern(f), topic) })
}

// generalise returns the narrowest pattern that covers two patterns that overlap.
func generalise(a, b string) string {
	x, y := strings.Split(a, "/"), strings.Split(b, "/")
	for i := range max(len(x), len(y)) {
		if i == len(x) || i == len(y) || x[i] == "#" || y[i] == "#" {
			return strings.Join(append(x[:i], "#"), "/")
		}
		if x[i] != y[i] {
			x[i] = "+"
		}
	}
	return strings.Join(x, "/")
}

// disjoint returns filters that cover the given ones and do not overlap. A broker may send a
// message once for each subscription that it matches, and such copies cannot be told from two equal
// messages.
func disjoint(filters []string) (out []string, err error) {
	for _, f := range filters {
		if !validFilter(f) {
			return nil, fmt.Errorf("%q is not a valid topic filter: + stands for one whole level, and "+
				"# for all levels at the end", f)
		}
		for i := 0; i < len(out); i++ {
			other := out[i]
			if !overlap(pattern(f), pattern(other)) {
				continue
			}
			if f != other && (f != pattern(f) || other != pattern(other)) {
				// A wider shared subscription would take messages from the other members of its group.
				return nil, fmt.Errorf("the topics %q and %q overlap, and one of them is shared: write "+
					"filters that match no topic twice", other, f)
			}
			f, out, i = generalise(f, other), slices.Delete(out, i, i+1), -1
		}
		out = append(out, f)
	}
	slices.Sort(out)
	return out, nil
}
