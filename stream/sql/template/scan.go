package template

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"weir/stream/value"
)

// MaxBytes is the length of the longest statement that has a template.
const MaxBytes = 4096

// maxNumberBytes keeps integers within bigint, and other numbers exact in every numeric type.
const maxNumberBytes = 18

// Shape is a statement with its literals taken out.
type Shape struct {
	// Key is the text, in which a zero byte and a kind replace each literal. The kind of a string is
	// value.Null, since its context decides.
	Key      string
	literals []string // as written, without the quotes of a string
	query    bool     // it is a SELECT with FROM and WHERE
}

// scanner is a lexer for a subset of SQL. It gives up on anything that it could read differently
// from PostgreSQL's, such as escapes, dollar quotes and comments.
type scanner struct {
	text     string
	at       int
	key      []byte
	copied   int // the text before this offset is in key
	literals []string

	query   bool   // see Shape
	inserts bool   // it is an INSERT
	call    bool   // the next parenthesis holds the arguments of the statement's routine
	operand bool   // a literal here would be an operand, and not a part of other syntax
	word    string // the previous token, if it is a word
	depth   int    // of parentheses
	opaque  int    // the depth from which they hold arguments or type modifiers, or 0
	closed  bool   // a clause has begun in which literals may be positions or must be constants
}

// Scan returns the shape of a statement. ok is false if it cannot have a template. A query with
// FROM can have one only with queries.
func Scan(text string, queries bool) (shape Shape, ok bool) {
	if len(text) > MaxBytes || strings.IndexByte(text, 0) >= 0 || !utf8.ValidString(text) {
		return shape, false
	}
	s := scanner{text: text}
	if !s.start(queries) {
		return shape, false
	}
	s.key, s.literals = make([]byte, 0, 256), make([]string, 0, 8)
	for s.at < len(text) {
		if !s.token() {
			return shape, false
		}
	}
	return Shape{string(append(s.key, text[s.copied:]...)), s.literals, s.query}, true
}

// start skips a leading comment and the settings, and reads the command.
func (s *scanner) start(queries bool) bool {
	if rest, ok := strings.CutPrefix(s.text, "/*"); ok {
		end := strings.IndexAny(rest, "*/")
		if end < 0 || !strings.HasPrefix(rest[end:], "*/") {
			return false
		}
		s.at = len("/*") + end + len("*/")
	}
	first := s.nextWord()
	if strings.EqualFold(first, "set") {
		for s.closed = true; !strings.EqualFold(s.word, "for"); {
			if s.at == len(s.text) || !s.token() {
				return false
			}
		}
		s.closed, first = false, s.nextWord()
	}
	if queries && strings.EqualFold(first, "select") && s.skipToWhere() {
		s.query = true
		return true
	}
	if s.call = isOneOf(first, "call", "select"); s.call {
		return strings.IndexByte(s.text, '(') >= 0
	}
	if strings.EqualFold(first, "delete") {
		return strings.EqualFold(s.nextWord(), "from")
	}
	s.inserts = strings.EqualFold(first, "insert")
	return s.inserts || strings.EqualFold(first, "update")
}

// skipToWhere consumes the select list and FROM of a query with WHERE, and leaves their literals in
// the key. It consumes nothing of another query.
func (s *scanner) skipToWhere() bool {
	ahead := *s
	ahead.closed = true
	for from := false; !from || !strings.EqualFold(ahead.word, "where"); {
		if ahead.at == len(s.text) {
			return false
		}
		if !ahead.token() {
			if from || !strings.EqualFold(ahead.word, "from") {
				return false
			}
			from = true
		}
	}
	if ahead.closed = false; ahead.depth == 0 {
		*s = ahead
	}
	return ahead.depth == 0
}

func (s *scanner) nextWord() string {
	s.run(isSpace)
	return s.run(isWordByte)
}

// run consumes the bytes of a class.
func (s *scanner) run(class func(byte) bool) string {
	from := s.at
	for s.at < len(s.text) && class(s.text[s.at]) {
		s.at++
	}
	return s.text[from:s.at]
}

// token consumes one token, and reports whether the statement can still have a template.
func (s *scanner) token() bool {
	c, word, operand := s.text[s.at], s.word, s.operand
	if isSpace(c) {
		s.at++
		return true
	}
	s.word, s.operand = "", false
	switch {
	case isDigit(c), c == '-' && operand && s.at+1 < len(s.text) && isDigit(s.text[s.at+1]):
		return s.number(operand)
	case isWordByte(c):
		return s.keyword(s.run(isWordByte))
	case c == '\'', c == '"':
		return s.quoted(c, operand)
	case isOperatorByte(c):
		op := s.run(isOperatorByte)
		// The grammar makes a trailing minus a part of the number, which can change its type.
		s.operand = op == "-" && !operand || op[len(op)-1] != '-'
		return !strings.Contains(op, "--") && !strings.Contains(op, "/*")
	case c == '(':
		if s.depth++; s.opaque == 0 && !operand && !s.call && !isOneOf(word, "values", "in") {
			s.opaque = s.depth
		}
		s.call, s.operand = false, true
	case c == ')':
		if s.opaque == s.depth {
			s.opaque = 0
		}
		s.depth--
	case c == ',':
		s.operand = true
	case c == ';':
		s.at++
		s.run(isSpace)
		return s.at == len(s.text)
	case c != '.' && c != ':':
		return false
	}
	s.at++
	return true
}

func (s *scanner) keyword(word string) bool {
	s.word, s.operand = word, isOneOf(word, "where", "and", "or", "not", "between")
	s.closed = s.closed || isOneOf(word, "returning", "conflict", "order", "group", "limit", "offset")
	if strings.EqualFold(word, "into") {
		return s.inserts
	}
	return !isOneOf(word, "select", "from", "using", "table", "union", "intersect", "except")
}

// quoted consumes a string or a quoted identifier.
func (s *scanner) quoted(quote byte, operand bool) bool {
	from := s.at
	for s.at < len(s.text) && s.text[s.at] == quote { // a doubled quote continues it
		n := strings.IndexByte(s.text[s.at+1:], quote)
		if n < 0 {
			return false
		}
		s.at += n + 2
	}
	body := s.text[from+1 : s.at-1]
	if quote == '\'' && operand {
		s.take(from, value.Null, strings.ReplaceAll(body, "''", "'"))
	}
	return strings.IndexByte(body, '\\') < 0 || operand
}

func (s *scanner) number(operand bool) bool {
	from := s.at
	s.at++
	s.run(isDigit)
	kind := value.Int4
	if s.at < len(s.text) && s.text[s.at] == '.' {
		s.at, kind = s.at+1, value.Numeric
		s.run(isDigit)
	}
	text, rest := s.text[from:s.at], strings.TrimLeft(s.text[s.at:], spaces)
	if s.at < len(s.text) && (isWordByte(s.text[s.at]) || s.text[s.at] == '.') { // as in 1e3
		return false
	}
	if !operand || len(text) > maxNumberBytes ||
		text[0] == '-' && (strings.HasPrefix(rest, ":") || strings.Trim(text, "-0.") == "") {
		return true // a cast binds more tightly than the sign, and a float has a negative zero
	}
	if i, _ := strconv.ParseInt(text, 10, 64); i < math.MinInt32 || i > math.MaxInt32 {
		kind = value.Int8
	}
	s.take(from, kind, text)
	return true
}

// take moves the literal that ends here out of the key, if its position allows that.
func (s *scanner) take(from int, kind value.Kind, text string) {
	if s.opaque == 0 && !s.closed {
		s.key = append(append(s.key, s.text[s.copied:from]...), 0, byte(kind))
		s.literals, s.copied = append(s.literals, text), s.at
	}
}

func isOneOf(word string, list ...string) bool {
	for _, w := range list {
		if len(w) == len(word) && strings.EqualFold(w, word) {
			return true
		}
	}
	return false
}

const spaces = " \t\r\n"

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\r' || c == '\n' }
func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isWordByte(c byte) bool {
	return 'a' <= c|0x20 && c|0x20 <= 'z' || isDigit(c) || c == '_' || c >= utf8.RuneSelf
}

func isOperatorByte(c byte) bool { return strings.IndexByte("+-*/%<>=!|", c) >= 0 }
