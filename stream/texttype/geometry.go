package texttype

import "strings"

// reader parses a geometric value.
type reader struct {
	text   string
	number Number
	bad    bool
}

// skip skips white space and, if it comes next, the given token. It reports whether the token was
// present.
func (r *reader) skip(token string) bool {
	r.text = strings.TrimLeft(r.text, " \t\n\r\v\f")
	rest, ok := strings.CutPrefix(r.text, token)
	if ok {
		r.text = strings.TrimLeft(rest, " \t\n\r\v\f")
	}
	return ok
}

// need skips a required token, and marks the input as bad if it is missing.
func (r *reader) need(token string) { r.bad = !r.skip(token) || r.bad }

func (r *reader) end() bool { return r.text == "" && !r.bad }

// float is a number together with its normalised text.
type float struct {
	f    float64
	text string
}

func (r *reader) float() float {
	end := strings.IndexAny(r.text, ",()[]<>{} \t\n\r\v\f")
	if end < 0 {
		end = len(r.text)
	}
	f, written, ok := r.number(r.text[:end])
	r.text, r.bad = r.text[end:], r.bad || !ok
	r.skip("")
	return float{f, written}
}

// pair is a point. Its parentheses are optional in the input.
type pair struct{ x, y float }

func (p pair) String() string { return "(" + p.x.text + "," + p.y.text + ")" }

func (r *reader) pair() (p pair) {
	open := r.skip("(")
	p.x = r.float()
	r.need(",")
	if p.y = r.float(); open {
		r.need(")")
	}
	return p
}

// pairs parses a list of points, optionally enclosed in parentheses or brackets.
func (r *reader) pairs() (all []pair, brackets bool) {
	brackets = r.skip("[")
	around := !brackets && strings.HasPrefix(r.text, "(") &&
		(strings.HasPrefix(strings.TrimLeft(r.text[1:], " \t\n\r\v\f"), "(") ||
			strings.LastIndexByte(r.text, '(') == 0)
	if around {
		r.skip("(")
	}
	for all = append(all, r.pair()); !r.bad && r.skip(","); {
		all = append(all, r.pair())
	}
	if around {
		r.need(")")
	} else if brackets {
		r.need("]")
	}
	return all, brackets
}

func joined(all []pair) string {
	parts := make([]string, len(all))
	for i, p := range all {
		parts[i] = p.String()
	}
	return strings.Join(parts, ",")
}

func point(text string, n Number) (string, bool) {
	r := &reader{text: text, number: n}
	r.skip("")
	p := r.pair()
	return p.String(), r.end()
}

func segment(text string, n Number) (string, bool) {
	all, _, ok := figure(text, n)
	return "[" + joined(all) + "]", ok && len(all) == 2
}

func path(text string, n Number) (string, bool) {
	all, brackets, ok := figure(text, n)
	if brackets {
		return "[" + joined(all) + "]", ok
	}
	return "(" + joined(all) + ")", ok
}

// box normalises a box so that the upper right corner comes first.
func box(text string, n Number) (string, bool) {
	all, brackets, ok := figure(text, n)
	if !ok || brackets || len(all) != 2 {
		return "", false
	}
	a, b := all[0], all[1]
	if a.x.f < b.x.f {
		a.x, b.x = b.x, a.x
	}
	if a.y.f < b.y.f {
		a.y, b.y = b.y, a.y
	}
	return joined([]pair{a, b}), true
}

func polygon(text string, n Number) (string, bool) {
	all, brackets, ok := figure(text, n)
	return "(" + joined(all) + ")", ok && !brackets
}

func figure(text string, n Number) ([]pair, bool, bool) {
	r := &reader{text: text, number: n}
	r.skip("")
	all, brackets := r.pairs()
	return all, brackets, r.end()
}

// line parses the coefficients {A,B,C} of a line.
func line(text string, n Number) (string, bool) {
	r := &reader{text: text, number: n}
	r.need("{")
	a := r.float()
	r.need(",")
	b := r.float()
	r.need(",")
	c := r.float()
	r.need("}")
	return "{" + a.text + "," + b.text + "," + c.text + "}", r.end() && (a.f != 0 || b.f != 0)
}

func circle(text string, n Number) (string, bool) {
	r := &reader{text: text, number: n}
	angle := r.skip("<")
	around := !angle && strings.HasPrefix(r.text, "(") &&
		strings.HasPrefix(strings.TrimLeft(r.text[1:], " \t\n\r\v\f"), "(")
	if around {
		r.skip("(")
	}
	center := r.pair()
	r.need(",")
	radius := r.float()
	if angle {
		r.need(">")
	} else if around {
		r.need(")")
	}
	return "<" + center.String() + "," + radius.text + ">", r.end() && !(radius.f < 0)
}
