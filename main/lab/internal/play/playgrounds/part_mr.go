//go:build !part || part_mr

package playgrounds

func init() {
	All["mr"] = startMapReduce
}
