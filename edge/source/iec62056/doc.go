// Package iec62056 implements the iec62056: source, which reads electricity, gas, water and heat
// meters through an optical head or a current loop (IEC 62056-21). In mode C, a readout proceeds as
// follows:
//
//	/?!            -->       300 baud, 7 bits, even parity
//	               <-- /ISK5MT174-0001      manufacturer, highest speed, model
//	ACK 0 5 0      -->       both sides then switch to 9,600 baud
//	               <-- STX 1.8.0(001234.56*kWh) ... ! ETX BCC
//
// Exchange implements the protocol over the Wire interface. The source has exclusive use of the
// port during a readout. A head on another machine is reached through RFC 2217, which can also
// change the speed.
package iec62056
