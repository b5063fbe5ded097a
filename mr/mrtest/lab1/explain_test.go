package lab1

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"6.824/mr/mrtest/internal/system"
)

// fileWith returns an intermediate file that has had one reader. By ihash, the key "A" belongs to
// reduce task 4, and "king" to reduce task 0.
func fileWith(name string, keys ...string) intermediateFile {
	file := system.WrittenFile{Name: name, Text: strings.Join(keys, " "), Readers: 1}
	return intermediateFile{WrittenFile: file, keys: keys}
}

func TestAnotherHashFunctionIsNotBlamed(t *testing.T) {
	inconsistent := []intermediateFile{fileWith("mr-0-2", "A", "king"), fileWith("mr-1-3", "A")}
	assert.Len(t, findMixedPartitions(inconsistent, "A"), 1)

	consistent := []intermediateFile{fileWith("mr-0-2", "A", "king"), fileWith("mr-1-2", "A")}
	assert.Empty(t, findMixedPartitions(consistent, "A"))
}

func TestMapTaskNumberIsNotTakenForAPartition(t *testing.T) {
	misfiled := []intermediateFile{fileWith("mr-1-3", "A")}
	assert.Len(t, findMisfiledKey(misfiled, "A", "mr-out-3"), 1)

	partitionFirst := []intermediateFile{fileWith("mr-4-3", "A")}
	assert.Empty(t, findMisfiledKey(partitionFirst, "A", "mr-out-3"))
}

func TestLostValuesNeedMatchingCountsForAllKeys(t *testing.T) {
	files := []intermediateFile{fileWith("mr-0-4", "A", "A"), fileWith("mr-0-0", "king")}
	assert.True(t, wereFullyReduced(files, map[string]int{"A": 2, "king": 1}))
	assert.False(t, wereFullyReduced(files, map[string]int{"A": 2, "king": 3}), "grouped values")
	assert.False(t, wereFullyReduced(files, nil), "keys that occur in encoded data by chance")

	files[0].wasOverwritten = true
	assert.False(t, wereFullyReduced(files, map[string]int{"A": 2, "king": 1}), "overwritten")
}
