// Package train fits models by passes over rows, deterministically.
//
// Until [Trainer.Done], a caller gives all rows to [Trainer.Add], in chunks of any size, and then
// calls [Trainer.FinishPass]. Between any two calls it may save the trainer with [Trainer.Bytes]
// and resume with [Load]. [Trainer.AddWork] and [Trainer.FinishWork] price the next call before it
// is made; they do not include saving and loading.
//
// Within a pass, a row only adds to sums, minima and samples. Its terms are scaled to a known range
// and converted to fixed point, so the sums are exact integers; a sample consists of the values
// with the lowest hashes. The trainer keeps nothing for a single row.
//
// The model must never depend on the order of rows, on their division into chunks, or on the
// platform. That rules out stochastic gradient descent.
package train
