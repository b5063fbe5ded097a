package report

// This file has the words of the comparison. A claim about a real system needs one of the sources
// that [comparisonSources] names.

var (
	comparisonTitle = text{"Five ways to agree", "达成共识的五种办法"}
	comparisonIntro = text{"The less you trust the others, the more agreement costs: " +
		"milliseconds among colleagues, but minutes among the strangers of Bitcoin and " +
		"Ethereum. Each answer is about real systems, and its link leads to what we measured of " +
		"our code.",
		"越信不过别人，共识就越贵：同事之间只要几毫秒，" +
			"比特币和以太坊上的陌生人却要等十几分钟甚至更久。" +
			"每一格先讲真实系统，下面的链接是我们自己的代码测出来的数字。"}
	comparisonUnits = text{"A delay is the time that one message takes. Messages are " +
		"counted per decision or block. Our chains make blocks much faster than the real ones, " +
		"and our puzzles are far easier.",
		"一条消息在路上的时间，算一个延迟。消息数按每次共识或每个区块计。" +
			"我们的链出块比真实系统快得多，题目也容易得多。"}
	comparisonSources = text{
		"Sources: the papers on Bitcoin, Paxos, Raft, Chubby and Spanner; the Bitcoin Developer " +
			"Guide; ethereum.org and Ethereum's consensus specifications; the documentation of " +
			"FISCO BCOS, Hyperledger Fabric, etcd, Kubernetes and TiKV.",
		"资料来源：比特币、Paxos、Raft、Chubby 和 Spanner 的论文；比特币开发者指南；" +
			"ethereum.org 和以太坊共识规范；" +
			"FISCO BCOS、Hyperledger Fabric、etcd、Kubernetes 和 TiKV 的文档。"}
)

// questions are the rows of the comparison.
var questions = [...]text{
	{"Used in", "用在哪里"},
	{"Trusts", "信任谁"},
	{"Tolerates", "扛得住什么"},
	{"Speed", "有多快"},
	{"Cost", "代价是什么"},
	{"Scale", "能做多大"},
	{"Finality", "何时算数"},
}

// A profile answers the questions for one protocol.
type profile struct {
	protocol     string
	name, slogan text
	claims       [len(questions)]claim
}

// A claim is an answer about real systems, and the measurement that supports it.
type claim struct {
	evidence
	says text
}

// evidence is a column of the tables, and the words of a link to it. In them, {v} is the value
// with the most replicas that were measured, {n} their number, and {protocol} the name of the row.
type evidence struct {
	column string
	words  text
	growth bool // the words come twice: also for the fewest replicas
}

var (
	ours = evidence{column: "delays",
		words: text{"ours is called {protocol}", "我们的实现：{protocol}"}}
	liars = evidence{column: "lies",
		words: text{"{v} of {n} may lie", "{n} 个节点可容忍 {v} 个说谎"}}
	crashes = evidence{column: "crashes",
		words: text{"{v} of {n} may crash", "{n} 个节点可容忍 {v} 个宕机"}}
	decided = evidence{column: "first",
		words: text{"decided in {v} delays", "{v} 个延迟后敲定"}}
	confirmed = evidence{column: "delays",
		words: text{"confirmed in {v} delays", "{v} 个延迟后确认"}}
	hashes = evidence{column: "hashes",
		words: text{"mining: {v} hashes a block", "挖矿：每块算 {v} 次哈希"}}
	messages = evidence{column: "messages",
		words: text{"{v} messages among {n}", "{n} 个节点共发 {v} 条消息"}}
	messagesGrow = evidence{column: "messages", growth: true,
		words: text{"{n} nodes: {v} messages", "{n} 个节点：{v} 条消息"}}
	delaysGrow = evidence{column: "delays", growth: true,
		words: text{"{n} nodes: {v} delays", "{n} 个节点：{v} 个延迟"}}
	undone = evidence{column: "undone",
		words: text{"{v} undone by a partition", "网络分区后撤销 {v} 次共识"}}
	blocksUndone = evidence{column: "undone",
		words: text{"{v} undone by a partition", "网络分区后撤销 {v} 个区块"}}
)

// Several protocols share these claims.
var (
	everyMember = claim{liars, text{"Every member on a known list. They may fail, but none lies.",
		"名单上的每个成员：可能出故障，但不会说谎。"}}
	minorityDown = claim{crashes, text{"Crashes of fewer than half. Without a majority it waits.",
		"不到一半的节点宕机。凑不齐多数派就停下来等。"}}
	oneRoundTrip = claim{decided, text{"Milliseconds in a data center: one round trip from the " +
		"leader to a majority.", "同一机房内只要几毫秒：领导者和多数派一来一回。"}}
	fewMessages = claim{messages, text{"Two messages per follower, and a write to each disk.",
		"每个跟随者两条消息，每台机器写一次盘。"}}
	atOnce = claim{undone, text{"At once. A decision is never undone.", "当场算数，永不撤销。"}}
)

var profiles = []profile{
	{"pow", text{"Proof of work", "工作量证明"},
		text{"Strangers solve puzzles", "陌生人比赛解题"}, [...]claim{
			{ours, text{"Bitcoin.", "比特币。"}},
			{liars, text{"Nobody by name: only that most of the hash power is honest.",
				"不信任何个人，只要求过半的算力诚实。"}},
			{crashes, text{"Liars with less than half of the hash power. Crashes slow it down.",
				"不到一半的算力作恶。矿工宕机，出块变慢，但不会停。"}},
			{confirmed, text{"Bitcoin makes a block about every 10 minutes.",
				"比特币约 10 分钟出一个块。"}},
			{hashes, text{"Electricity: all miners hash all the time.",
				"电费。所有矿工都在一刻不停地算哈希。"}},
			{delaysGrow, text{"Anybody may join. More honest miners make it safer, but no faster.",
				"谁都能加入。诚实的矿工越多越安全，但不会更快。"}},
			{blocksUndone, text{"Never quite. Large payments wait for six blocks, about an hour.",
				"永远没有十成把握。大额付款要等 6 个区块，约一小时。"}}}},
	{"stake", text{"Proof of stake", "权益证明"},
		text{"Strangers vote with deposits", "陌生人交押金投票"}, [...]claim{
			{ours, text{"Ethereum, since 2022.", "以太坊（2022 年起）。"}},
			{liars, text{"Over two thirds of the stake. Newcomers also trust a recent checkpoint.",
				"超过三分之二的权益。新节点还得信任一个近期的检查点。"}},
			{crashes, text{"Lies or crashes of less than a third of the stake.",
				"作恶或掉线的验证者，权益加起来不到三分之一。"}},
			{decided, text{"Ethereum normally makes a block every 12 seconds.",
				"以太坊通常 12 秒出一个块。"}},
			{hashes, text{"No mining, but a deposit of 32 ETH or more. A cheat loses some or all.",
				"不挖矿，但要押至少 32 ETH。作弊就罚没一部分，甚至全部。"}},
			{messagesGrow, text{"Anybody with a deposit may join. Committees take turns to vote.",
				"交押金就能加入。验证者分成委员会，轮流投票。"}},
			{undone, text{"After two rounds of votes: about 15 minutes on Ethereum.",
				"两轮投票之后。以太坊大约要 15 分钟。"}}}},
	{"pbft", text{"PBFT", "PBFT"},
		text{"Partners check on each other", "合作方互相核对"}, [...]claim{
			{ours, text{"Consortium ledgers: FISCO BCOS, and a relative in Hyperledger Fabric.",
				"联盟链，如 FISCO BCOS。Hyperledger Fabric 也有同类算法。"}},
			{liars, text{"Over two thirds of a known list, without knowing which.",
				"名单上超过三分之二的成员，但不必知道是哪几个。"}},
			{crashes, text{"Lies or crashes of fewer than a third.",
				"作恶或宕机的节点，加起来不到三分之一。"}},
			{decided, text{"Three steps among the replicas, where Raft takes two.",
				"节点之间要走三步，比 Raft 多一步。"}},
			{messages, text{"Two rounds of authenticated messages from all to all.",
				"所有节点互发两轮消息，每条都要验明身份。"}},
			{messagesGrow, text{"Small groups, from four up: messages grow quadratically.",
				"至少 4 个节点，但不宜多：消息数随节点数的平方增长。"}},
			atOnce}},
	{"paxos", text{"Paxos", "Paxos"},
		text{"Colleagues ask a majority", "同事之间，过半同意就行"}, [...]claim{
			{ours, text{"Google's lock service Chubby, and its database Spanner.",
				"Google 的锁服务 Chubby 和数据库 Spanner。"}},
			everyMember, minorityDown, oneRoundTrip, fewMessages,
			{messagesGrow, text{"Chubby typically has five servers. Spanner runs many groups.",
				"Chubby 通常一组 5 台。Spanner 把数据分给许多组。"}},
			atOnce}},
	{"raft", text{"Raft", "Raft"},
		text{"Colleagues elect a leader", "同事之间，先选一位组长"}, [...]claim{
			{ours, text{"etcd, where Kubernetes keeps its data, and the database TiKV.",
				"etcd（Kubernetes 靠它存数据）和数据库 TiKV。"}},
			everyMember, minorityDown, oneRoundTrip, fewMessages,
			{messagesGrow, text{"etcd advises at most seven servers. TiKV runs many groups.",
				"etcd 建议不超过 7 台。TiKV 把数据分给许多组。"}},
			atOnce}},
}
