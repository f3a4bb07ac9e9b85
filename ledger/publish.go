package ledger

import "slices"

// An old version holds every page that later blocks have copied, and those that no checkpoint has
// stored cannot be evicted. One block can copy hundreds of megabytes, so the versions in memory are
// limited in bytes as well as in number. At reconstructs the others.
const (
	// minVersions stay in any case, since a proof is for a height whose next header is committed.
	minVersions = 3
	// minVersionBytes is the limit in bytes if the page cache is small.
	minVersionBytes = 64 << 20
)

// commit is a published height, with the size of the pages of its predecessor that it superseded.
type commit struct {
	height     uint64
	superseded int64
}

// versionBytes returns the limit on the pages that only old versions hold.
func (l *Ledger) versionBytes() int64 { return max(minVersionBytes, int64(l.opts.CacheBytes/2)) }

// publish makes a version the newest, and releases old ones.
func (l *Ledger) publish(v *Version, superseded int64) {
	commits := appendToLast(l.commits.Load(), l.opts.Versions-1, commit{v.height, superseded})
	older := 0
	for left := l.versionBytes(); older < len(commits)-1; older++ {
		if left -= commits[len(commits)-1-older].superseded; left < 0 && older+1 >= minVersions {
			break
		}
	}
	versions := appendToLast(l.versions.Load(), older, v)
	l.commits.Store(&commits)
	l.versions.Store(&versions)
}

// appendToLast returns a new slice with the last n elements of a list, if any, and then x.
func appendToLast[T any](list *[]T, n int, x T) []T {
	if list == nil {
		return []T{x}
	}
	return slices.Concat((*list)[max(0, len(*list)-n):], []T{x})
}
