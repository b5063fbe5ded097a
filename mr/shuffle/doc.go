// Package shuffle, a part of mr, connects map and reduce: it groups, combines, sorts and
// partitions what a map task emits, in bounded memory, and merges the outputs of all map tasks
// into one stream, sorted by key (MapReduce, OSDI'04, §3.1, §4.1–4.3). A map task writes through a
// [Collector], and a reduce task reads through a [Merger]. This package is not a stable API.
//
// The output of a map task is one file with a region per reduce task, sorted by key. The index of
// the regions comes last, so a torn file never passes for a complete one:
//
//	region of reduce task 0 … region of reduce task R-1
//	R × (offset uint64, length uint64, CRC-32C of its records uint32)   little-endian
//	R uint32, CRC-32C of the index uint32, "6.824mr2"
//
// A region is a sequence of records, cut into blocks of at most 32 KiB at any byte. The checksum
// of a block covers all records of the region up to its end. It is verified before the block
// is used: a reduce function never sees corrupt data.
//
//	length uint32, CRC-32C uint32, records
//
// A record, in this package, is a key and some of its values. Values are run-length encoded, which
// makes lists of "1" small.
//
//	len(key) uvarint, key, runs uvarint, runs × (count uvarint, len(value) uvarint, value)
package shuffle
