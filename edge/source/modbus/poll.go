package modbus

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/simonvetter/modbus"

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
	values, err := d.tryUnit(unit)
	if noResponse(err) && !d.silent[unit] && ctx.Err() == nil {
		values, err = d.tryUnit(unit)
	}
	d.silent[unit] = noResponse(err)
	return values, err
}

func (d *device) tryUnit(unit uint8) ([]string, error) {
	if !d.open {
		if err := d.client.Open(); err != nil {
			return nil, fmt.Errorf("open the line: %w", err)
		}
		d.open = true
	}
	if err := d.client.SetUnitId(unit); err != nil {
		return nil, err
	}
	values, err := d.readRegisters()
	if errors.Is(err, modbus.ErrIllegalDataAddress) && !d.split {
		// The device may lack the registers in the holes, so stop reading across them.
		d.split, d.plan = true, plan(d.registers, 0)
		values, err = d.readRegisters()
	}
	if err != nil && !isException(err) {
		_ = d.close() // a late response must not be taken for the next one
	}
	return values, err
}

// noResponse reports whether err means that the device sent no complete response.
func noResponse(err error) bool {
	return err != nil && (!isException(err) || errors.Is(err, modbus.ErrGWTargetFailedToRespond))
}

// isException reports whether err is an exception response from the device or from a Modbus
// gateway.
func isException(err error) bool {
	for _, exception := range []error{
		modbus.ErrIllegalFunction, modbus.ErrIllegalDataAddress, modbus.ErrIllegalDataValue,
		modbus.ErrServerDeviceFailure, modbus.ErrAcknowledge, modbus.ErrServerDeviceBusy,
		modbus.ErrMemoryParityError, modbus.ErrGWPathUnavailable, modbus.ErrGWTargetFailedToRespond,
	} {
		if errors.Is(err, exception) {
			return true
		}
	}
	return false
}

func (d *device) readRegisters() ([]string, error) {
	values := make([]string, len(d.registers))
	for _, q := range d.plan {
		kind, name := modbus.HOLDING_REGISTER, "holding"
		if q.input {
			kind, name = modbus.INPUT_REGISTER, "input"
		}
		words, err := d.client.ReadRegisters(q.from, uint16(q.words), kind)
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
