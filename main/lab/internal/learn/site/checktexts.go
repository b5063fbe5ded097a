package site

import (
	"path/filepath"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/hints"
)

// hintDirs lists the directories of the test suites whose checks run in the playgrounds. Each has
// a file of hints that explain the checks. If several explain the same check, the first one wins.
var hintDirs = []string{"labrpc/labtest", "raft/rafttest", "raft/rsm/rsmtest", "kvraft/kvtest",
	"shardkv/shardtest", "shardctrler/ctrltest", "mr/mrtest", "pow/powtest",
	"main/agreement/agreetest", "main/agreement/generals/generalstest",
	"main/agreement/paxos/paxostest", "main/agreement/pbft/pbfttest"}

// loadCheckTexts returns the texts that the playground shows when a check fails: what went wrong,
// and which rule was broken. It reads them from the hints in the source tree at root.
func loadCheckTexts(root string) (words.Catalog, error) {
	var dirs []string
	for _, dir := range hintDirs {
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
	for _, hint := range english.Hints {
		en := english.HintFor(hint.Check)
		zh := chinese.HintFor(hint.Check)
		texts["play.what."+hint.Check] = words.Text{English: en.Explanation,
			Chinese: zh.Explanation}
		texts["play.rule."+hint.Check] = words.Text{English: en.Rule, Chinese: zh.Rule}
	}
	return texts, nil
}
