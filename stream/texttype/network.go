package texttype

import (
	"strconv"
	"strings"

	"weir/internal/txt"
)

// network normalises an inet or, if cidr is set, a cidr. A cidr must have no bits set after its
// prefix, and is always written with its prefix length.
func network(text string, cidr bool) (string, bool) {
	host, prefix, given := strings.Cut(text, "/")
	size, n := 32, 0
	var address []byte
	ok := false
	if strings.Contains(host, ":") {
		size = 128
		address, ok = parseIPv6(host)
		n = 128
	} else {
		address, n, ok = parseIPv4(host, given, cidr)
	}
	if !ok {
		return "", false
	}
	if given {
		if n, ok = decimal(prefix, 3, size); !ok {
			return "", false
		}
	}
	if cidr && hasHostBits(address, n) {
		return "", false
	}
	written := formatIPv4(address)
	if size == 128 {
		written = formatIPv6(address)
	}
	if cidr || n < size {
		written += "/" + strconv.Itoa(n)
	}
	return written, true
}

// Address parses an address in the format that Network produces, and returns it with its prefix
// length.
func Address(written string) (address []byte, prefix int) {
	host, bits, given := strings.Cut(written, "/")
	if strings.Contains(host, ":") {
		address, _ = parseIPv6(host)
	} else {
		address, _, _ = parseIPv4(host, true, false)
	}
	if prefix = 8 * len(address); given {
		prefix, _ = decimal(bits, 3, prefix)
	}
	return address, prefix
}

// NetworkKey returns a sort key that matches PostgreSQL's order for inet and cidr: by IP version,
// then by the bits of the prefix with shorter prefixes first, then by the entire address.
func NetworkKey(written string) []byte {
	address, prefix := Address(written)
	key := []byte{byte(len(address))}
	for i := range min(prefix, 8*len(address)) {
		key = append(key, 1+address[i/8]>>(7-i%8)&1)
	}
	return append(append(key, 0), address...)
}

// Network formats an address of 4 or 16 bytes with its prefix length.
func Network(address []byte, prefix int) (string, bool) {
	if len(address) != 4 && len(address) != 16 || prefix > 8*len(address) {
		return "", false
	}
	write := formatIPv4
	if len(address) == 16 {
		write = formatIPv6
	}
	return write(address) + "/" + strconv.Itoa(prefix), true
}

// decimal parses a number that has at most the given number of digits and is no greater than most.
func decimal(text string, digits, most int) (int, bool) {
	if text == "" || len(text) > digits || strings.Trim(text, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.Atoi(text)
	return n, err == nil && n <= most
}

// parseIPv4 parses an IPv4 address and returns it with its default prefix length. Trailing bytes
// may be omitted if a prefix is given or the type is cidr. The default prefix of a cidr follows
// from its address class.
func parseIPv4(text string, given, cidr bool) (address []byte, prefix int, ok bool) {
	parts := strings.Split(text, ".")
	if len(parts) > 4 || len(parts) < 4 && !given && !cidr {
		return nil, 0, false
	}
	address = make([]byte, 4)
	for i, part := range parts {
		n, ok := decimal(part, 3, 255)
		if !ok {
			return nil, 0, false
		}
		address[i] = byte(n)
	}
	if !cidr {
		return address, 32, true
	}
	prefix = 8
	switch first := address[0]; {
	case first >= 240:
		prefix = 32
	case first >= 224:
	case first >= 192:
		prefix = 24
	case first >= 128:
		prefix = 16
	}
	return address, max(prefix, 8*len(parts)), true
}

func formatIPv4(address []byte) string {
	out := strconv.Itoa(int(address[0]))
	for _, b := range address[1:4] {
		out += "." + strconv.Itoa(int(b))
	}
	return out
}

// parseIPv6 parses an IPv6 address.
func parseIPv6(text string) ([]byte, bool) {
	head, tail, open := strings.Cut(text, "::")
	before, ok := groups(head, !open)
	if !ok || !open {
		return before, ok && len(before) == 16
	}
	after, ok := groups(tail, true)
	missing := 16 - len(before) - len(after)
	if !ok || missing < 2 || strings.Contains(tail, "::") {
		return nil, false
	}
	return append(append(before, make([]byte, missing)...), after...), true
}

// groups parses colon-separated groups of up to four hexadecimal digits. If last is set, the final
// group may be an IPv4 address.
func groups(text string, last bool) (out []byte, ok bool) {
	if text == "" {
		return nil, true
	}
	parts := strings.Split(text, ":")
	for i, part := range parts {
		if last && i == len(parts)-1 && strings.Contains(part, ".") {
			address, _, ok := parseIPv4(part, false, false)
			return append(out, address...), ok
		}
		n, err := strconv.ParseUint(part, 16, 16)
		if err != nil || len(part) > 4 {
			return nil, false
		}
		out = append(out, byte(n>>8), byte(n))
	}
	return out, len(out) <= 16
}

// formatIPv6 formats an IPv6 address, abbreviating the longest run of zeros as "::" and writing an
// embedded IPv4 address in dotted form.
func formatIPv6(address []byte) string {
	words := make([]string, 8)
	for i := range words {
		words[i] = strconv.FormatUint(uint64(address[2*i])<<8|uint64(address[2*i+1]), 16)
	}
	from, length := 0, 1
	for i := 0; i < 8; i++ {
		n := 0
		for i+n < 8 && words[i+n] == "0" {
			n++
		}
		if n > length {
			from, length = i, n
		}
		i += n
	}
	mapped := length == 5 && words[5] == "ffff"
	if from == 0 && (length == 6 || length == 7 && words[7] != "1" || mapped) {
		out := "::"
		if length == 5 {
			out += "ffff:"
		}
		return out + formatIPv4(address[12:])
	}
	if length == 1 {
		return strings.Join(words, ":")
	}
	return strings.Join(words[:from], ":") + "::" + strings.Join(words[from+length:], ":")
}

// hasHostBits reports whether any bit after the prefix is set.
func hasHostBits(address []byte, prefix int) bool {
	for i, b := range address {
		if left := prefix - 8*i; left < 8 && b<<max(left, 0) != 0 {
			return true
		}
	}
	return false
}

// macAddress normalises a macaddr, given as twelve hexadecimal digits in groups or as six numbers.
func macAddress(text string) (string, bool) {
	text = txt.ToLower(strings.TrimSpace(text))
	var digits string
	for _, separator := range []string{":", "-", "."} {
		//weir:superlinear each separator is one byte
		parts := strings.Split(text, separator)
		if len(parts) == 1 {
			continue
		}
		if len(parts) == 6 && separator != "." {
			for i, part := range parts {
				if len(part) == 1 {
					parts[i] = "0" + part
				}
			}
		}
		size := 12 / len(parts)
		for _, part := range parts {
			if len(part) != size || 12%len(parts) != 0 {
				return "", false
			}
		}
		if len(parts) > 6 || len(parts) == 4 || separator == "." && len(parts) != 3 {
			return "", false
		}
		digits = strings.Join(parts, "")
		break
	}
	if digits == "" {
		digits = text
	}
	if len(digits) != 12 || strings.Trim(digits, "0123456789abcdef") != "" {
		return "", false
	}
	out := digits[:2]
	for i := 2; i < 12; i += 2 {
		out += ":" + digits[i:i+2]
	}
	return out, true
}

// bits normalises a bit string. It may be written in hexadecimal after an x.
func bits(text string) (string, bool) {
	if text == "" {
		return "", true
	}
	switch text[0] {
	case 'b', 'B':
		text = text[1:]
	case 'x', 'X':
		out := ""
		for _, r := range text[1:] {
			n, err := strconv.ParseUint(string(r), 16, 4)
			if err != nil {
				return "", false
			}
			out += strconv.FormatUint(16|n, 2)[1:]
		}
		return out, true
	}
	return text, strings.Trim(text, "01") == ""
}
