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

// ReadBytes is the length of a read of Rate: that of the fullest page of state.
const ReadBytes = 32 << 10

// alignment is what such reads ask of their memory.
const alignment = 4096

// ErrEmpty says that no file is as long as a read.
var ErrEmpty = errors.New("there is nothing to read")

// Rate reads at random places of files for a time, so many reads at once, and returns how many it
// made in a second. Files that are gone are passed over: a running store deletes some.
//
// Errors: ErrEmpty, errors.ErrUnsupported, those of the disk.
func Rate(paths []string, readers int, during time.Duration) (perSecond int, err error) {
	var files []*os.File
	var places []int64 // of each file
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
			files, places = append(files, f), append(places, info.Size()/ReadBytes)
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
				_, errs[i] = files[f].ReadAt(b, ReadBytes*rand.N(places[f]))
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
