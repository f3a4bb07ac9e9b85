package zstd

// The compression modes of a block's three FSE tables.
const (
	tablePredefined = 0
	tableRLE        = 1
	tableDescribed  = 2
)

// readSequences builds the content of a block, up to end, from its literals and the sequences
// section at src[at:].
func (d *Decoder) readSequences(src []byte, at, literals, end int) error {
	if at == len(src) {
		return errSequences
	}
	n, used := int(src[at]), 0
	if n == 0 && at+1 != len(src) {
		return errSequences
	}
	if n > 0 {
		if len(src)-at < 3 { // count, modes and bitstream
			return errSequences
		}
		switch {
		case n == 255:
			n, at = int(little(src[at+1:at+3]))+0x7f00, at+2
		case n >= 128:
			n, at = (n-128)<<8+int(src[at+1]), at+1
		}
		at, err := d.readTables(src, at+1)
		if err != nil {
			return err
		}
		if used, err = d.run(src, at, n, literals, end); err != nil {
			return err
		}
	}
	if literals-used > end-d.at {
		return errSize
	}
	d.at += copy(d.out[d.at:], d.literals[used:literals])
	return nil
}

// readTables reads the modes byte at src[at] and the FSE tables that follow, and returns the offset
// after them.
func (d *Decoder) readTables(src []byte, at int) (next int, err error) {
	if at >= len(src) || src[at]&3 != 0 {
		return 0, errSequences
	}
	modes := src[at]
	at++
	for i := range d.tables {
		switch t, of := &d.tables[i], &kinds[i]; modes >> (6 - 2*i) & 3 {
		case tablePredefined:
			t.predefine(of)
		case tableRLE:
			if at >= len(src) || int(src[at]) >= len(of.extra) {
				return 0, errTable
			}
			t.only(int(src[at]), of)
			at++
		case tableDescribed:
			if at, err = t.read(src, at, of); err != nil {
				return 0, err
			}
		default:
			if !d.has[i] {
				return 0, errNoTable
			}
		}
		d.has[i] = true
	}
	return at, nil
}

// sequence copies some literals, and then match bytes from offset bytes back.
type sequence struct{ literals, match, offset int32 }

// cursor is the decoding state of the sequences bitstream.
type cursor struct {
	first, pos              int
	literals, offset, match int // FSE states
}

// run decodes and executes the n sequences in src[at:], and returns the number of literals
// consumed. It alternates between batches of decoding and executing, because a single loop would
// run out of registers.
func (d *Decoder) run(src []byte, at, n, literals, end int) (used int, err error) {
	pos, ok := lastBit(src, at, len(src))
	if !ok || n == 0 {
		return 0, errSequences
	}
	c, w := cursor{first: 8 * at}, top(src, pos)
	c.literals, w = take(w, d.tables[0].log)
	c.offset, w = take(w, d.tables[1].log)
	c.match, _ = take(w, d.tables[2].log)
	c.pos = pos - int(d.tables[0].log+d.tables[1].log+d.tables[2].log)
	var some [256]sequence
	for ; n > 0; n -= len(some) {
		next := some[:min(n, len(some))]
		if !d.decode(next, src, &c, n <= len(some)) {
			return 0, errStream
		}
		if used, err = d.execute(next, used, literals, end); err != nil {
			return 0, err
		}
	}
	return used, nil
}

// decode decodes the next sequences, leaving their offsets in encoded form. It reports whether
// there were enough bits and, for a block's last sequences, none left over.
func (d *Decoder) decode(dst []sequence, src []byte, c *cursor, last bool) bool {
	const mask = 1<<maxLog - 1
	pos, l, o, m := c.pos, c.literals, c.offset, c.match
	moved := 0 // bits consumed by the last state update
	for i := range dst {
		if pos < c.first {
			return false
		}
		ls, os := &d.tables[0].states[l&mask], &d.tables[1].states[o&mask]
		ms := &d.tables[2].states[m&mask]
		v, w := take(top(src, pos), os.extra)
		dst[i].offset = int32(os.base) + int32(v)
		v, w = take(w, ms.extra)
		dst[i].match = int32(ms.base) + int32(v)
		pos -= int(os.extra + ms.extra)
		if os.extra+ms.extra+ls.extra > 57-26 { // the state updates may need 26 bits
			if pos < c.first {
				return false
			}
			w = top(src, pos)
		}
		v, w = take(w, ls.extra)
		dst[i].literals = int32(ls.base) + int32(v)
		l, w = take(w, ls.bits)
		m, w = take(w, ms.bits)
		o, _ = take(w, os.bits)
		l, m, o = l+int(ls.next), m+int(ms.next), o+int(os.next)
		moved = int(ls.bits + ms.bits + os.bits)
		pos -= int(ls.extra) + moved
	}
	c.pos, c.literals, c.offset, c.match = pos, l, o, m
	return !last || pos+moved == c.first // the last sequence has no state update
}

// execute appends the output of seqs to the content. used is the number of the block's literals
// consumed so far, and its new value is returned.
func (d *Decoder) execute(seqs []sequence, used, literals, end int) (int, error) {
	out, at := d.out, d.at
	for _, s := range seqs {
		n, match, offset := int(s.literals), int(s.match), int(s.offset)-3
		if offset > 0 {
			d.recent = [3]int{offset, d.recent[0], d.recent[1]}
		} else {
			offset = d.repeat(offset+2, n == 0)
		}
		switch {
		case n > literals-used:
			return 0, errSequences
		case n+match > end-at:
			return 0, errSize
		case offset == 0 || offset > at+n || offset > d.window:
			return 0, errOffset
		case n <= 16:
			*(*[16]byte)(out[at : at+16]) = [16]byte(d.literals[used : used+16])
		default:
			copy(out[at:at+n], d.literals[used:])
		}
		at, used = at+n, used+n
		from := at - offset
		if match <= 32 && offset >= match { // bytes copied past the match are overwritten later
			to, run := (*[32]byte)(out[at:at+32]), (*[32]byte)(out[from:from+32])
			low, high := [16]byte(run[:16]), [16]byte(run[16:])
			*(*[16]byte)(to[:16]), *(*[16]byte)(to[16:]) = low, high
			at += match
			continue
		}
		for to := at + match; at < to; { // a match may overlap its own output
			at += copy(out[at:to], out[from:at])
		}
	}
	d.at = at
	return used, nil
}

// repeat returns repeat offset i and moves it to the front. If the sequence has no literals, the
// index is shifted by one, and the index after the third means the first offset minus one.
func (d *Decoder) repeat(i int, noLiterals bool) int {
	if noLiterals {
		i++
	}
	r := &d.recent
	switch i {
	case 1:
		r[0], r[1] = r[1], r[0]
	case 2:
		r[0], r[1], r[2] = r[2], r[0], r[1]
	case 3:
		r[0], r[1], r[2] = r[0]-1, r[0], r[1]
	}
	return r[0]
}
