//go:build !part || part_stores

package playgrounds

func init() {
	All["store"], All["shards"] = startStore, startShards
}
