package syllabus

// Labs has a row for each lab.
var Labs = []Lab{
	{
		Name: "raft", Kind: Raft, Next: "kvraft", Number: "2", From: 2018,
		Suite: "6.824/raft/rafttest",
		Small: "6.824/raft/rafttest/tinyraft", SmallTest: "TestTinyRaft",
		Features: []string{"log", "persistence", "snapshots"},
		Optional: map[string]string{"snapshots": "SnapshotBasic"},
		Solutions: []string{"6.824/raft", "6.824/raft/consensus", "6.824/raft/*/tiny*",
			"6.5840/raft1", "6.824/main/agreement/*"},
		Code: Code{
			OtherDir: "raft1", MarksRepo: true, Essential: "GetState",
			Constructors: "raft.Make",
		},
		Handout: Handout{
			Playground: raftPlayground,
			Servers: []string{"6.824/raft", "6.824/raft/consensus", "6.824/raft/internal/...",
				"6.5840/raft1"},
		},
	},
	{
		Name: "kvraft", Kind: ServiceOnRaft, Next: "shardctrler", BuildsOn: []string{"raft"},
		Number: "3", From: 2018, Until: 2024,
		Suite: "6.824/kvraft/kvtest",
		Small: "6.824/kvraft/kvtest/tinykv", SmallTest: "TestTinyKV",
		Features: []string{"snapshots"},
		Solutions: []string{"6.824/kvraft", "6.824/kvraft/store", "6.824/kvraft/*/tiny*",
			"6.824/raft/rsm", "6.824/shardkv/*/tiny*", "6.5840/kvraft1/*/tiny*",
			"6.5840/kvraft1/*/*/tiny*"},
		Code: Code{
			MarksRepo: true, WithTester: "kvraft1", Essential: "Get",
			Constructors: "kvraft.StartKVServer, kvraft.MakeClerk",
		},
		Handout: Handout{Solved: []string{"raft", "lock"}},
	},
	{
		Name: "shardctrler", Kind: ServiceOnRaft, Next: "shardkv", BuildsOn: []string{"raft"},
		Number: "4", From: 2018, Until: 2024,
		Suite:     "6.824/shardctrler/ctrltest",
		Solutions: []string{"6.824/shardctrler", "6.824/shardctrler/*/tiny*"},
		Code: Code{
			OtherDir: "shardmaster", Essential: "Query",
			Constructors: "shardctrler.StartServer, shardctrler.MakeClerk",
			Stricter:     "Unassigns", // without groups, all shards must go to group 0
		},
		Handout: Handout{Solved: []string{"raft"}, Servers: []string{"6.824/shardctrler/..."}},
	},
	{
		Name: "shardkv", Kind: ServiceOnRaft, Next: "pow",
		BuildsOn: []string{"raft", "shardctrler"},
		Number:   "4", From: 2018, Until: 2024,
		Suite: "6.824/shardkv/shardtest",
		Small: "6.824/shardkv/shardtest/tinyshard", SmallTest: "TestTinyShard", IsSharded: true,
		Features:   []string{"snapshots"},
		OtherParts: map[string]string{"TestStaticShards": "A", "TestRejection": "A"},
		Solutions:  []string{"6.824/shardkv", "6.824/shardkv/*/tiny*", "6.5840/shardkv1/shardgrp"},
		Code: Code{
			Companions: []string{"shardctrler"}, MarksRepo: true, Essential: "Get",
			Run: "RunCourseMixed", // the controller and the store may use different Rafts
			Constructors: "shardkv.StartServer, shardkv.MakeClerk, " +
				"shardctrler.StartServer, shardctrler.MakeClerk",
		},
		Handout: Handout{Solved: []string{"raft", "rsm", "shardctrler", "lock"}},
	},
	{
		Name: "mr", Kind: MapReduce, Next: "kvsrv", Number: "1", From: 2018,
		Suite:     "6.824/mr/mrtest",
		Solutions: []string{"6.824/mr", "6.824/mr/tasks", "6.824/mr/shuffle", "6.824/mr/*/tiny*"},
		Code: Code{
			MarksRepo: true, Essential: "Done",
			Constructors:     "mr.MakeCoordinator, mr.Worker",
			Constructors2026: mapReduceWithSocket,
		},
		Handout: Handout{Support: []string{
			"6.824/mr/mrtest/lab1", "6.824/mr/mrtest/standin", "6.824/mr/mrtest/internal",
		}},
	},
	{
		Name: "pow", Kind: Ledger,
		Suite:     "6.824/pow/powtest",
		Features:  []string{"disk", "difficulty", "payments"},
		Solutions: []string{"6.824/pow", "6.824/pow/consensus", "6.824/pow/*/tiny*"},
		Handout: Handout{Stubbed: []string{
			"protocolScenarios", "oracle.check", "network.checkHistory", "network.Confirmations",
			"Adapted", "counterpart", "fullSwarmScenario",
		}},
	},
	{
		Name: "kvsrv", Kind: Service, Next: "lock", Number: "2", From: 2024,
		Suite: "6.5840/kvsrv1/srvtest",
		Solutions: []string{"6.5840/kvsrv", "6.5840/kvsrv1", "6.5840/kvsrv*/srvtest/tiny*",
			"6.824/kvraft/store"},
		Code: Code{
			OtherDir: "kvsrv1", MarksRepo: true, Essential: "Get",
			Constructors:     "kvsrv.StartKVServer, kvsrv.MakeClerk",
			Constructors2026: "tester.FstartDaemon(kvsrv.StartKVServer).Server, kvsrv.MakeClerk",
		},
		Handout: Handout{Servers: []string{"6.5840/kvsrv1", "6.5840/kvsrv1/srvtest/tinysrv"}},
	},
	{
		Name: "kvsrv2024", Kind: Service, VariantOf: "kvsrv", Number: "2", From: 2024, Until: 2024,
		Suite: "6.5840/kvsrv/srvtest",
		Code: Code{
			OtherDir: "kvsrv", Essential: "Get",
			Constructors: "kvsrv2024.StartKVServer, kvsrv2024.MakeClerk",
		},
	},
	{
		Name: "lock", Kind: Service, Next: "raft1", Number: "2", From: 2025,
		Suite:     "6.5840/kvsrv1/lock/locktest",
		Solutions: []string{"6.5840/kvsrv1/lock", "6.5840/kvsrv1/lock/*/tiny*"},
		Code: Code{
			OtherDir: "kvsrv1/lock", NeedsNoTester: true, Essential: "Acquire",
			Constructors: "lock.MakeLock",
		},
		Handout: Handout{Solved: []string{"kvsrv"}},
	},
	{
		Name: "raft1", Kind: Raft, VariantOf: "raft", Next: "rsm", From: 2025,
		Suite: "6.824/raft/rafttest", reference: "6.5840/raft1",
		Handout: Handout{Playground: raftPlayground},
	},
	{
		Name: "rsm", Kind: ServiceOnRaft, Next: "kvraft1", BuildsOn: []string{"raft1"},
		Number: "4", From: 2025,
		Suite:     "6.5840/kvraft1/rsm/rsmtest",
		Features:  []string{"snapshots"},
		Optional:  map[string]string{"stops": "Shutdown"}, // Submit returns after a kill
		Solutions: []string{"6.5840/kvraft1/rsm", "6.5840/kvraft1/rsm/*/tiny*", "6.824/raft/rsm"},
		Code: Code{
			OtherDir: "kvraft1/rsm", Essential: "Submit",
			Constructors: "rsm.MakeRSM", RegistersOp: true,
		},
		Handout: Handout{
			Solved:  []string{"raft"},
			Servers: []string{"6.824/raft/rsm/...", "6.5840/kvraft1/rsm/..."},
		},
	},
	{
		Name: "kvraft1", Kind: ServiceOnRaft, Next: "shardkv1", BuildsOn: []string{"rsm"},
		Number: "4", From: 2025,
		Suite: "6.5840/kvraft1/kvrafttest",
		Small: "6.5840/kvraft1/kvrafttest/tinykv", SmallTest: "TestTinyKV",
		Features:  []string{"snapshots"},
		Solutions: []string{"6.5840/kvraft1", "6.5840/kvraft1/*/tiny*", "6.824/kvraft/store"},
		MayImport: "6.5840/kvraft1/rsm",
		Code: Code{
			Essential:        "Get",
			Constructors:     "kvraft.StartKVServer, kvraft.MakeClerk",
			Constructors2026: "tester.FstartDaemon(kvraft.NewServer).Replica, kvraft.MakeClerk",
		},
		Handout: Handout{Solved: []string{"raft", "rsm"}},
	},
	{
		Name: "shardkv1", Kind: ServiceOnRaft, Next: "pow", BuildsOn: []string{"rsm"},
		Number: "5", From: 2025,
		Suite: "6.5840/shardkv1/shardtest",
		Small: "6.5840/shardkv1/shardtest/tinyshard", SmallTest: "TestTinyShard", IsSharded: true,
		Features: []string{"snapshots"},
		Solutions: []string{"6.5840/shardkv1", "6.5840/shardkv1/shardctrler",
			"6.5840/shardkv1/shardgrp", "6.5840/shardkv1/*/tiny*", "6.824/shardkv"},
		Code: Code{
			Companions: []string{"shardkv1/shardctrler", "shardkv1/shardgrp"},
			Essential:  "InitConfig",
			Constructors: "shardctrler.MakeShardCtrler, " +
				"shardgrp.StartServerShardGrp, shardkv.MakeClerk",
			Constructors2026: "shardctrler.MakeShardCtrler, " +
				"tester.FstartDaemon(shardgrp.NewServer).Replica, shardkv.MakeClerk",
			Stricter: "Retires", // a superseded controller must end
		},
		Handout: Handout{
			Solved:  []string{"raft", "rsm", "kvsrv"},
			Support: []string{"6.5840/shardkv1/shardcfg", "6.5840/shardkv1/shardgrp/shardrpc"},
		},
	},
}

// formerNames maps what the course once called a lab to its name.
var formerNames = map[string]string{"shardmaster": "shardctrler"}

var raftPlayground = []string{"main/lab/playground", "main/lab/internal/play/raftplay"}

// mapReduceWithSocket supplies the name of the socket that both constructors take since 2026.
const mapReduceWithSocket = `func(files []string, n int) *mr.Coordinator {
		return mr.MakeCoordinator(os.Getenv("MR_SOCKET"), files, n)
	}, func(mapf func(string, string) []mr.KeyValue, reducef func(string, []string) string) {
		mr.Worker(os.Getenv("MR_SOCKET"), mapf, reducef)
	}`
