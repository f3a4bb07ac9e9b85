package modbus

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"weir/edge/settings"
	"weir/edge/source"
)

const (
	// MaxWords is the maximum number of registers in one Modbus request.
	MaxWords = 125
	// maxHole is the maximum number of consecutive unwanted registers that a request reads across.
	maxHole = 8
)

// register is a validated settings.Register.
type register struct {
	settings.Register
	input bool   // an input register, not a holding register
	from  uint16 // zero-based protocol address
	words int
}

// typeWords maps each value type to the number of registers that it occupies.
var typeWords = map[string]int{
	"u16": 1, "i16": 1, "u32": 2, "i32": 2, "f32": 2, "u64": 4, "i64": 4, "f64": 4,
}

// parseRegisters validates the configured registers.
func parseRegisters(all []settings.Register) ([]register, error) {
	if len(all) == 0 {
		return nil, errors.New(`modbus needs registers, such as registers = [{name = "kwh", ` +
			`at = 40001, type = "u32"}]`)
	}
	var out []register
	for _, s := range all {
		r := register{Register: s}
		if err := r.parse(); err != nil {
			return nil, fmt.Errorf("register %q: %w", s.Name, err)
		}
		out = append(out, r)
	}
	return out, nil
}

func (r *register) parse() error {
	r.Type = cmp.Or(r.Type, "u16")
	r.Order = cmp.Or(r.Order, "abcd")
	r.words = typeWords[r.Type]
	switch {
	case r.Name == "":
		return errors.New("it needs the name of its column")
	case r.words == 0:
		return fmt.Errorf("type must be u16, i16, u32, i32, u64, i64, f32 or f64, not %q", r.Type)
	case !slices.Contains([]string{"abcd", "cdab", "badc", "dcba"}, r.Order):
		return fmt.Errorf("order must be abcd, cdab, badc or dcba, not %q", r.Order)
	case r.Scale < -18 || r.Scale > 18:
		return fmt.Errorf("scale must be from -18 to 18, not %d", r.Scale)
	case r.Scale != 0 && r.Type[0] == 'f':
		return errors.New("scale is for whole numbers: multiply a float in a view instead")
	}
	at := r.At
	switch {
	case r.Kind == "holding" || r.Kind == "input":
		r.input = r.Kind == "input"
	case r.Kind != "":
		return fmt.Errorf("kind must be holding or input, not %q", r.Kind)
	case at > 40000 && at <= 49999:
		at -= 40001
	case at > 30000 && at <= 39999:
		at, r.input = at-30001, true
	case at > 400000 && at <= 465536:
		at -= 400001
	case at > 300000 && at <= 365536:
		at, r.input = at-300001, true
	default:
		return fmt.Errorf(`at must be such as 40001 or 30001, not %d: for a number on the wire, which `+
			`counts from 0, add kind = "holding" or "input"`, at)
	}
	if at < 0 || at+r.words > 1<<16 {
		return fmt.Errorf("at is %d, but registers end at 65535", at)
	}
	r.from = uint16(at)
	return nil
}

// request reads a range of adjacent registers.
type request struct {
	input     bool
	from      uint16
	words     int
	registers []int // indexes of the configured registers in the range
}

// plan coalesces registers into few requests, reading across holes of at most hole registers.
func plan(all []register, hole int) (out []request) {
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		x, y := all[a], all[b]
		if x.input != y.input {
			return strings.Compare(strconv.FormatBool(x.input), strconv.FormatBool(y.input))
		}
		return int(x.from) - int(y.from)
	})
	for _, i := range order {
		r := all[i]
		if n := len(out) - 1; n >= 0 && out[n].input == r.input {
			q := &out[n]
			words := max(q.words, int(r.from)+r.words-int(q.from))
			if int(r.from)-int(q.from)-q.words <= hole && words <= MaxWords {
				q.words, q.registers = words, append(q.registers, i)
				continue
			}
		}
		out = append(out, request{r.input, r.from, r.words, []int{i}})
	}
	return out
}

// value decodes the register's words as a decimal text. It returns "" for NaN and infinity.
func (r *register) value(words []uint16) string {
	words = slices.Clone(words[:r.words])
	if r.Order == "cdab" || r.Order == "dcba" {
		slices.Reverse(words)
	}
	var raw [8]byte
	at := raw[8-2*r.words:]
	for i, w := range words {
		if r.Order == "badc" || r.Order == "dcba" {
			w = w<<8 | w>>8
		}
		binary.BigEndian.PutUint16(at[2*i:], w)
	}
	n := binary.BigEndian.Uint64(raw[:])
	bits := 16 * r.words
	switch r.Type[0] {
	case 'f':
		f := math.Float64frombits(n)
		if bits == 32 {
			f = float64(math.Float32frombits(uint32(n)))
		}
		if math.IsNaN(f) || math.IsInf(f, 0) {
			return ""
		}
		return strconv.FormatFloat(f, 'g', -1, bits)
	case 'i':
		return source.Scaled(strconv.FormatInt(int64(n)<<(64-bits)>>(64-bits), 10), r.Scale)
	}
	return source.Scaled(strconv.FormatUint(n, 10), r.Scale)
}
