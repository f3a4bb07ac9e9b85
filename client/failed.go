package client

// Failed returns a channel that is closed when a batch has failed permanently or the writer is
// closed; Flush then returns the cause. It lets a caller that is waiting for input notice a failure
// before its next write.
func (w *Writer) Failed() <-chan struct{} { return w.ctx.Done() }
