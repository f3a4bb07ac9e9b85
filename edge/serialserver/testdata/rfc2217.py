"""Configures a serial port over RFC 2217 and exchanges data through it, using pyserial."""
import sys

import serial

port = serial.serial_for_url("rfc2217://" + sys.argv[1], baudrate=19200, bytesize=7, parity="E",
                             stopbits=2, timeout=10)
port.write(bytes(range(256)))
assert port.read(256) == bytes(range(256)), "other bytes came back"
port.baudrate = 115200
port.dtr = False
port.rts = False
port.rts = True
assert port.cts and not port.dsr, "other control lines"
port.break_condition = True
port.write(b"set")
assert port.read(3) == b"set"
port.break_condition = False
port.reset_input_buffer()
port.reset_output_buffer()
port.close()
print("ok")
