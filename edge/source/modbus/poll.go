package modbus

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"

	"weir/edge/rtu"
	"weir/edge/source"
)

// poll reads the registers of every unit, and returns one JSON record per unit that responded.
func (d *device) poll(ctx context.Context) (answers [][]byte, err error) {
	for _, unit := range d.units {
		if ctx.Err() != nil {
			return answers, ctx.Err()
		}
		values, failed := d.pollUnit(ctx, unit)
		if failed != nil {
			if len(d.units) > 1 {
				failed = fmt.Errorf("unit %d: %w", unit, failed)
			}
			err = errors.Join(err, failed)
			continue
		}
		var o source.Object
		if len(d.units) > 1 {
			o.Number("unit", strconv.Itoa(int(unit)))
		}
		for i, r := range d.registers {
			o.Number(r.Name, values[i])
		}
		answers = append(answers, o.Bytes())
	}
	return answers, err
}

// pollUnit reads the registers of one unit. It retries once if the unit responded to the previous
// poll, because lines are noisy and many devices close idle connections.
func (d *device) pollUnit(ctx context.Context, unit uint8) ([]string, error) {
	values, err := d.tryUnit(ctx, unit)
	if noResponse(err) && !d.silent[unit] && ctx.Err() == nil {
		values, err = d.tryUnit(ctx, unit)
	}
	d.silent[unit] = noResponse(err)
	return values, err
}

func (d *device) tryUnit(ctx context.Context, unit uint8) ([]string, error) {
	values, err := d.readRegisters(ctx, unit)
	if errors.Is(err, illegalAddress) && !d.split {
		// The device may lack the registers in the holes, so stop reading across them.
		d.split, d.plan = true, plan(d.registers, 0)
		values, err = d.readRegisters(ctx, unit)
	}
	return values, err
}

// noResponse reports whether err means that the device sent no usable response.
func noResponse(err error) bool {
	code, ok := errors.AsType[exception](err)
	return err != nil && (!ok || code == targetSilent)
}

// exception is the code of an exception response from a device or a Modbus gateway.
type exception byte

const (
	illegalAddress exception = 2
	targetSilent   exception = 11
)

var exceptionNames = map[exception]string{
	1: "illegal function", illegalAddress: "illegal data address", 3: "illegal data value",
	4: "device failure", 5: "acknowledge", 6: "device busy", 8: "memory parity error",
	10: "gateway path unavailable", targetSilent: "the device behind the gateway does not answer",
}

func (e exception) Error() string {
	if name := exceptionNames[e]; name != "" {
		return fmt.Sprintf("%s (exception %d)", name, byte(e))
	}
	return fmt.Sprintf("exception %d", byte(e))
}

func (d *device) readRegisters(ctx context.Context, unit uint8) ([]string, error) {
	values := make([]string, len(d.registers))
	for _, q := range d.plan {
		function, name := byte(rtu.ReadHoldingRegisters), "holding"
		if q.input {
			function, name = rtu.ReadInputRegisters, "input"
		}
		words, err := d.read(ctx, unit, function, q)
		if err != nil {
			return nil, fmt.Errorf("read %d %s registers from %d: %w", q.words, name, q.from, err)
		}
		for _, i := range q.registers {
			r := &d.registers[i]
			values[i] = r.value(words[r.from-q.from:])
		}
	}
	return values, nil
}

func (d *device) read(ctx context.Context, unit, function byte, q request) ([]uint16, error) {
	response, err := d.link.exchange(ctx, d.timing,
		rtu.ReadRequest(unit, function, q.from, uint16(q.words)))
	switch {
	case err != nil:
		return nil, err
	case response[1] == function|rtu.Exception: // a gateway may send it under its own unit ID
		return nil, exception(response[2])
	case response[0] != unit || response[1] != function || int(response[2]) != 2*q.words ||
		len(response) != 3+2*q.words:
		return nil, errors.New("the response does not fit the request")
	}
	words := make([]uint16, q.words)
	for i := range words {
		words[i] = binary.BigEndian.Uint16(response[3+2*i:])
	}
	return words, nil
}
