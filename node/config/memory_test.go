package config

import (
	"runtime/debug"
	"testing"
	"testing/fstest"
)

const gib = int64(1) << 30

func TestSystemMemory(t *testing.T) {
	const info = "MemTotal:       16777216 kB\nMemFree: 1 kB\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"no Linux": {nil, Unknown},
		"machine":  {map[string]string{"proc/meminfo": info}, 16 * gib},
		"service": {map[string]string{
			"proc/meminfo": info, "proc/self/cgroup": "0::/system.slice/weir.service\n",
			"sys/fs/cgroup/system.slice/weir.service/memory.max": "max\n",
			"sys/fs/cgroup/system.slice/memory.max":              "4294967296\n",
		}, 4 * gib},
		"container of version 1": {map[string]string{
			"proc/meminfo": info, "proc/self/cgroup": "5:cpu:/docker/a\n4:memory:/docker/a\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "2147483648\n",
		}, 2 * gib},
	} {
		root := fstest.MapFS{}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := systemMemory(root); got != c.want {
			t.Errorf("%s: %d bytes, want %d", name, got, c.want)
		}
	}
}

func TestStateBytes(t *testing.T) {
	const least = 2 * (2*gib + minState) // the memory for which the default is minState
	for _, c := range []struct {
		mib             int
		available, want int64
	}{
		{0, 7 * gib, 3 * gib / 2},
		{0, least + 2, minState + 1},
		{0, least - 2, minState},
		{0, Unknown, 0},
		{5, Unknown, 5 << 20},
	} {
		got := StateBytes(Ledger{CacheMiB: 1024, StateMiB: c.mib}, c.available)
		if int64(got) != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
	for mib, fits := range map[int]bool{0: true, 512: true, 513: false} {
		if err := CheckMemory(Ledger{CacheMiB: 1024, StateMiB: mib}, 4*gib); fits != (err == nil) {
			t.Errorf("%d MiB in 4 GiB: %v", mib, err)
		}
	}
}

func TestLimit(t *testing.T) {
	const set = 300 << 20 // as the runtime does for GOMEMLIMIT
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(set))
	t.Setenv("GOMEMLIMIT", "300MiB")
	if LimitMemory(); debug.SetMemoryLimit(-1) != set || Available() != set {
		t.Errorf("under GOMEMLIMIT the limit is %d, of %d", debug.SetMemoryLimit(-1), Available())
	}
	t.Setenv("GOMEMLIMIT", "")
	if LimitMemory(); Available() != Unknown && debug.SetMemoryLimit(-1) != Available()/10*9 {
		t.Errorf("the limit is %d, of %d", debug.SetMemoryLimit(-1), Available())
	}
}
