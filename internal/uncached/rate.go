package uncached

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"
)

// ReadBytes is the size of each read by Rate, which is the maximum size of a state page.
const ReadBytes = 32 << 10

// alignment is the buffer alignment that direct I/O requires.
const alignment = 4096

// ErrEmpty reports that no file has at least ReadBytes bytes.
var ErrEmpty = errors.New("there is nothing to read")

// Rate reads at random offsets of the files for the given duration, with the given number of
// concurrent readers, and returns the reads per second. It skips files that no longer exist, since
// a running store deletes some.
//
// It returns ErrEmpty, errors.ErrUnsupported or an I/O error.
func Rate(paths []string, readers int, during time.Duration) (perSecond int, err error) {
	var files []*os.File
	var blocks []int64 // number of aligned blocks in each file
	defer func() {
		for _, f := range files {
			err = errors.Join(err, f.Close())
		}
	}()
	for _, path := range paths {
		var f *os.File
		info, err := os.Stat(path)
		if err == nil && info.Size() >= ReadBytes {
			f, err = open(path)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return 0, err
		}
		if f != nil {
			files, blocks = append(files, f), append(blocks, info.Size()/ReadBytes)
		}
	}
	if len(files) == 0 {
		return 0, ErrEmpty
	}
	var reads atomic.Int64
	var running sync.WaitGroup
	errs, begin := make([]error, readers), time.Now()
	for i := range readers {
		running.Go(func() {
			b := make([]byte, ReadBytes+alignment)
			b = b[-uintptr(unsafe.Pointer(&b[0]))%alignment:][:ReadBytes]
			for more := true; more; more = errs[i] == nil && time.Since(begin) < during {
				f := rand.N(len(files))
				_, errs[i] = files[f].ReadAt(b, ReadBytes*rand.N(blocks[f]))
				reads.Add(1)
			}
		})
	}
	running.Wait()
	for _, err := range errs {
		if err != nil {
			return 0, err
		}
	}
	return int(float64(reads.Load()) / time.Since(begin).Seconds()), nil
}
