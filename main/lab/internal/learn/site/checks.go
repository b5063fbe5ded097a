package site

import (
	"path/filepath"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/hints"
)

// judges are the folders of the suites whose checks watch the playgrounds. If several have a hint
// on a check, the first one counts.
var judges = []string{"labrpc/labtest", "raft/rafttest", "raft/rsm/rsmtest", "kvraft/kvtest",
	"shardkv/shardtest", "shardctrler/ctrltest", "mr/mrtest", "pow/powtest",
	"main/agreement/agreetest", "main/agreement/generals/generalstest",
	"main/agreement/paxos/paxostest", "main/agreement/pbft/pbfttest"}

// checks returns what the page says about a failed check: the texts of its hint.
func checks(root string) (words.Catalog, error) {
	var dirs []string
	for _, dir := range judges {
		dirs = append(dirs, filepath.Join(root, dir))
	}
	english, err := hints.Load(words.English, dirs...)
	if err != nil {
		return nil, err
	}
	chinese, err := hints.Load(words.Chinese, dirs...)
	if err != nil {
		return nil, err
	}
	texts := words.Catalog{}
	for _, h := range english.Hints {
		en := english.On(h.Check)
		zh := chinese.On(h.Check)
		texts["play.what."+h.Check] = words.Text{English: en.What, Chinese: zh.What}
		texts["play.rule."+h.Check] = words.Text{English: en.Rule, Chinese: zh.Rule}
	}
	return texts, nil
}
