// Package hold keeps the rows of one COPY from making each other late when they take several
// transactions.
//
// Each part says the least event time of the parts that follow, and validators keep the producer's
// watermark at or below it until the next batch. Sessions share a lane, so every batch of the lane
// must repeat the holds of all statements that are under way.
package hold
