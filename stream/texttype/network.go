package texttype

import (
	"strconv"
	"strings"
)

// network reads an inet, or a cidr, which has no bits behind its prefix and always shows that.
func network(text string, whole bool) (string, bool) {
	host, prefix, given := strings.Cut(text, "/")
	size, n := 32, 0
	var address []byte
	ok := false
	if strings.Contains(host, ":") {
		size = 128
		address, ok = six(host)
		n = 128
	} else {
		address, n, ok = four(host, given, whole)
	}
	if !ok {
		return "", false
	}
	if given {
		if n, ok = decimal(prefix, 3, size); !ok {
			return "", false
		}
	}
	if whole && bitsBehind(address, n) {
		return "", false
	}
	written := writeFour(address)
	if size == 128 {
		written = writeSix(address)
	}
	if whole || n < size {
		written += "/" + strconv.Itoa(n)
	}
	return written, true
}

// Address is an address that is written as Network writes it, and its prefix.
func Address(written string) (address []byte, prefix int) {
	host, bits, given := strings.Cut(written, "/")
	if strings.Contains(host, ":") {
		address, _ = six(host)
	} else {
		address, _, _ = four(host, true, false)
	}
	if prefix = 8 * len(address); given {
		prefix, _ = decimal(bits, 3, prefix)
	}
	return address, prefix
}

// NetworkKey returns bytes that order as PostgreSQL orders an inet or a cidr: by the version, by
// the bits of the prefix, a shorter one first, and then by the whole address.
func NetworkKey(written string) []byte {
	address, prefix := Address(written)
	key := []byte{byte(len(address))}
	for i := range min(prefix, 8*len(address)) {
		key = append(key, 1+address[i/8]>>(7-i%8)&1)
	}
	return append(append(key, 0), address...)
}

// Network writes an address of 4 or 16 bytes with its prefix.
func Network(address []byte, prefix int) (string, bool) {
	if len(address) != 4 && len(address) != 16 || prefix > 8*len(address) {
		return "", false
	}
	write := writeFour
	if len(address) == 16 {
		write = writeSix
	}
	return write(address) + "/" + strconv.Itoa(prefix), true
}

// decimal reads a number of at most so many digits, up to most.
func decimal(text string, digits, most int) (int, bool) {
	if text == "" || len(text) > digits || strings.Trim(text, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.Atoi(text)
	return n, err == nil && n <= most
}

// four reads an address of version 4 with the prefix that it means by itself. Bytes at its end can
// be missing if there is a prefix, or in a cidr, whose prefix is then that of its class.
func four(text string, given, whole bool) (address []byte, prefix int, ok bool) {
	parts := strings.Split(text, ".")
	if len(parts) > 4 || len(parts) < 4 && !given && !whole {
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
	if !whole {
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

func writeFour(address []byte) string {
	out := strconv.Itoa(int(address[0]))
	for _, b := range address[1:4] {
		out += "." + strconv.Itoa(int(b))
	}
	return out
}

// six reads an address of version 6.
func six(text string) ([]byte, bool) {
	head, tail, open := strings.Cut(text, "::")
	before, ok := groups(head, !open)
	if !ok || !open {
		return before, ok && len(before) == 16
	}
	behind, ok := groups(tail, true)
	missing := 16 - len(before) - len(behind)
	if !ok || missing < 2 || strings.Contains(tail, "::") {
		return nil, false
	}
	return append(append(before, make([]byte, missing)...), behind...), true
}

// groups reads groups of four digits; the last may be an address of version 4.
func groups(text string, last bool) (out []byte, ok bool) {
	if text == "" {
		return nil, true
	}
	parts := strings.Split(text, ":")
	for i, part := range parts {
		if last && i == len(parts)-1 && strings.Contains(part, ".") {
			address, _, ok := four(part, false, false)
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

// writeSix writes the longest run of zeros as two colons, and addresses of version 4 that are kept
// in one of version 6 as such.
func writeSix(address []byte) string {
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
		return out + writeFour(address[12:])
	}
	if length == 1 {
		return strings.Join(words, ":")
	}
	return strings.Join(words[:from], ":") + "::" + strings.Join(words[from+length:], ":")
}

// bitsBehind reports whether a bit behind a prefix is set.
func bitsBehind(address []byte, prefix int) bool {
	for i, b := range address {
		if left := prefix - 8*i; left < 8 && b<<max(left, 0) != 0 {
			return true
		}
	}
	return false
}

// hardware reads a macaddr: twelve digits in groups, or six numbers.
func hardware(text string) (string, bool) {
	text = strings.ToLower(strings.TrimSpace(text))
	var digits string
	for _, apart := range []string{":", "-", "."} {
		parts := strings.Split(text, apart)
		if len(parts) == 1 {
			continue
		}
		if len(parts) == 6 && apart != "." {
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
		if len(parts) > 6 || len(parts) == 4 || apart == "." && len(parts) != 3 {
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

// bits reads a string of bits, which may be written in hexadecimal digits behind an x.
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
