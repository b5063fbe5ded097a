package tinyshard_test

import (
	"testing"

	"6.5840/shardkv1/shardtest"
	"6.5840/shardkv1/shardtest/tinyshard"
	"6.824/labrpc/labtest"
)

func TestTinyShard(t *testing.T) {
	shardtest.RunCourse(t, tinyshard.MakeShardCtrler, tinyshard.StartServerShardGrp,
		tinyshard.MakeClerk, labtest.FewSeeds(2), labtest.Tiered())
}
