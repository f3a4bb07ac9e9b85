package modbus

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/simonvetter/modbus"

	"weir/edge/source"
)

// ask reads the registers of each unit.
func (d *device) ask(ctx context.Context) (answers [][]byte, err error) {
	for _, unit := range d.units {
		if ctx.Err() != nil {
			return answers, ctx.Err()
		}
		values, failed := d.unit(ctx, unit)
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

// unit reads those of one. One that has answered before is asked twice: lines are disturbed, and
// many devices end a connection that was idle.
func (d *device) unit(ctx context.Context, unit uint8) ([]string, error) {
	values, err := d.once(unit)
	if silent(err) && !d.silent[unit] && ctx.Err() == nil {
		values, err = d.once(unit)
	}
	d.silent[unit] = silent(err)
	return values, err
}

func (d *device) once(unit uint8) ([]string, error) {
	if !d.open {
		if err := d.client.Open(); err != nil {
			return nil, fmt.Errorf("open the line: %w", err)
		}
		d.open = true
	}
	if err := d.client.SetUnitId(unit); err != nil {
		return nil, err
	}
	values, err := d.registersOf()
	if errors.Is(err, modbus.ErrIllegalDataAddress) && !d.split {
		// There may be registers between ours that the device does not have.
		d.split, d.plan = true, plan(d.registers, 0)
		values, err = d.registersOf()
	}
	if err != nil && !answered(err) {
		_ = d.close() // what the line still has is no answer to the next request
	}
	return values, err
}

// silent reports whether an error is that the device has said nothing, or nothing whole.
func silent(err error) bool {
	return err != nil && (!answered(err) || errors.Is(err, modbus.ErrGWTargetFailedToRespond))
}

// answered reports whether an error is what a device has said, or a gateway before it.
func answered(err error) bool {
	for _, said := range []error{
		modbus.ErrIllegalFunction, modbus.ErrIllegalDataAddress, modbus.ErrIllegalDataValue,
		modbus.ErrServerDeviceFailure, modbus.ErrAcknowledge, modbus.ErrServerDeviceBusy,
		modbus.ErrMemoryParityError, modbus.ErrGWPathUnavailable, modbus.ErrGWTargetFailedToRespond,
	} {
		if errors.Is(err, said) {
			return true
		}
	}
	return false
}

func (d *device) registersOf() ([]string, error) {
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
		for _, i := range q.has {
			r := &d.registers[i]
			values[i] = r.value(words[r.from-q.from:])
		}
	}
	return values, nil
}
