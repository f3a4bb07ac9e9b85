package session

import "context"

// FORMER PACKAGE hold keeps the rows of one COPY from making each other late when they take several
// transactions.
//
// Each part says the least event time of the parts that follow, and validators keep the producer's
// watermark at or below it until the next batch. Sessions share a lane, so every batch of the lane
// must repeat the holds of all statements that are under way.

// Hold goes with one part of a statement. The zero value holds nothing.
type Hold struct {
	// Statement identifies the statement, and ends with it.
	Statement context.Context
	// Time is the least event time of the parts that follow; 0 for the last part.
	Time int64
}

// Lane has the holds of one lane. It is not safe for concurrent use.
type Lane struct{ times map[context.Context]int64 }

// Add notes that a part goes into the lane's next batch.
func (l *Lane) Add(h Hold) {
	switch {
	case h.Time == 0:
		delete(l.times, h.Statement)
	case l.times == nil:
		l.times = map[context.Context]int64{h.Statement: h.Time}
	default:
		l.times[h.Statement] = h.Time
	}
}

// Time is the hold of the lane's next batch, 0 for none.
func (l *Lane) Time() (least int64) {
	for statement, t := range l.times {
		if statement.Err() != nil {
			delete(l.times, statement)
		} else if least == 0 || t < least {
			least = t
		}
	}
	return least
}
