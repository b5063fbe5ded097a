// Package versus runs the kv command beside etcd, both as processes on loopback. Its tests send
// both the same requests and compare the answers; its benchmarks measure them in turns. It is a
// module of its own so that kv does not depend on etcd's server. See ../ETCD.md. This package is
// not a stable API.
//
// The tests build kv from the folder above, which go test's cache does not see: use -count=1.
package versus
