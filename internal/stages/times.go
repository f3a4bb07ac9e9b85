package stages

// Stage is a part of the execution of a block.
type Stage uint8

// The stages of a block.
const (
	Maintenance  Stage = iota // everything that is in no other stage, such as backfills
	Decode                    // verifying transactions, and decompressing and decoding their rows
	Transactions              // validating and applying them
	Views                     // the circuits of views
	Trees                     // writing rows to Merkle trees
	Journal                   // recording the changes of operator state
	Hash                      // computing the app hash
	Checkpoint                // starting a checkpoint, which waits for the previous one
	Commit                    // publishing the block
	Count                     // the number of stages
)

var names = [Count]string{
	"maintenance", "decode", "transactions", "views", "trees", "journal", "hash", "checkpoint",
	"commit",
}

// String returns the name of the stage in metrics.
func (s Stage) String() string { return names[s] }

// Durations holds nanoseconds by stage.
type Durations [Count]int64

// Total returns the sum over all stages.
func (d *Durations) Total() (sum int64) {
	for _, n := range d {
		sum += n
	}
	return sum
}

func (d *Durations) add(o *Durations) {
	for s, n := range o {
		d[s] += n
	}
}

// Times are the elapsed times of a task and its subtasks. They include time in which a task was
// preempted or waited for the disk.
type Times struct {
	Work   Durations // of all tasks
	Path   Durations // the part of Work that is on the critical path
	Serial Durations // the part of Path that the task has spent outside its subtasks
}

// SpeedUp computes how many times as fast the work is on some cores as on one. It is the lower
// bound that Brent's theorem gives for a greedy scheduler, and ignores contention for memory.
func (t *Times) SpeedUp(cores int) float64 {
	work, path := t.Work.Total(), t.Path.Total()
	return float64(work) / float64(max(1, path+(work-path)/int64(cores)))
}
