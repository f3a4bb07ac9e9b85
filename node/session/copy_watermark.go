package session

import "context"

// This file implements watermark holds, which prevent the rows of a restore from making each other
// late when they span several transactions.
//
// Each part declares the lowest event time of the parts that follow it, and validators keep the
// producer's watermark at or below that time until the next batch. Sessions share a lane, so every
// batch of the lane must repeat the holds of all statements in progress.

// WatermarkHold accompanies one part of a statement's rows. The zero value does not hold back the
// watermark.
type WatermarkHold struct {
	// Statement identifies the statement, and is cancelled when the statement ends.
	Statement context.Context
	// Time is the lowest event time of the parts that follow, or 0 for the last part.
	Time int64
}

// LaneHolds tracks the watermark holds of one lane. It is not safe for concurrent use.
type LaneHolds struct{ times map[context.Context]int64 }

// Add records the hold of a part that is included in the lane's next batch.
func (l *LaneHolds) Add(h WatermarkHold) {
	switch {
	case h.Time == 0:
		delete(l.times, h.Statement)
	case l.times == nil:
		l.times = map[context.Context]int64{h.Statement: h.Time}
	default:
		l.times[h.Statement] = h.Time
	}
}

// Time returns the hold for the lane's next batch, or 0 if there is none.
func (l *LaneHolds) Time() (least int64) {
	for statement, t := range l.times {
		if statement.Err() != nil {
			delete(l.times, statement)
		} else if least == 0 || t < least {
			least = t
		}
	}
	return least
}
