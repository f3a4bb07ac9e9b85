"""Uses a virtual serial port in the same way as a physical one."""
import sys

import serial

port = serial.Serial(sys.argv[1], 57600, timeout=10)
port.write(bytes(range(256)))
assert port.read(256) == bytes(range(256)), "other bytes came back"
port.close()
print("ok")
