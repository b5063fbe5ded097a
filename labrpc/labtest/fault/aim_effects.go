package fault

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// An effect is what an [Aim] from the command line does to its victims.
type effect struct {
	name  string
	doc   string
	fault Fault // the fault, without its machines and its amount

	amount    string                            // the default, for an effect that takes an amount
	setAmount func(f *Fault, text string) error // nil if it takes none
}

// cutEffect names the effect that sets [Aim.Between].
const cutEffect = "cut"

// effects lists the effects in the order of the help.
var effects = []effect{
	{name: "crash", doc: "crash it, with the loss of unsynced writes, and restart it at the end",
		fault: Fault{Kind: KindCrash, Mode: disk.Lose}},
	{name: "pause", doc: "stop it, as in a long garbage collection; that makes a straggler",
		fault: Fault{Kind: KindPause}},
	{name: "isolate", doc: "cut it off from servers and clients", fault: Fault{Kind: KindIsolate}},
	{name: "partition", doc: "cut it off from the other servers; clients still reach it",
		fault: Fault{Kind: KindPartition}},
	{name: "clients", doc: "cut it off from the clients only", fault: Fault{Kind: KindClients}},
	{name: cutEffect, doc: "cut only the links between the victims, as in cut=leader+follower",
		fault: Fault{Kind: KindPartition}},
	{name: "cut-from", doc: "lose its messages to other servers, but not theirs",
		fault: Fault{Kind: KindCut, To: []string{"*"}}},
	{name: "cut-to", doc: "lose the other servers' messages to it, but not its own",
		fault: Fault{Kind: KindCut, From: []string{"*"}}},
	{name: "hold", doc: "deliver its messages only at the end", fault: Fault{Kind: KindHold}},
	{name: "drop", doc: "lose this share of its messages", fault: Fault{Kind: KindLink},
		amount: "30%", setAmount: setDropRate},
	{name: "drop-replies", doc: "the same for replies only, so the requests are executed",
		fault: Fault{Kind: KindLink}, amount: "30%", setAmount: setReplyDropRate},
	{name: "delay", doc: "let its messages take up to this long", fault: Fault{Kind: KindLink},
		amount: "100ms", setAmount: setDelay},
	{name: "late", doc: "let a tenth of its messages, or of their duplicates, come this late",
		fault: Fault{Kind: KindLink}, amount: "2s", setAmount: setLateness},
	{name: "duplicate", doc: "deliver this share of its messages twice",
		fault: Fault{Kind: KindLink}, amount: "30%", setAmount: setDuplicateRate},
	{name: "skew", doc: "let its clock run this many times as fast, from 0.1 to 10",
		fault: Fault{Kind: KindSkew}, amount: "2", setAmount: setPace},
	{name: "slow-disk", doc: "let its disk take this long to sync",
		fault: Fault{Kind: KindSlowDisk}, amount: "50ms", setAmount: setDiskLatency},
	{name: "hang-disk", doc: "let its disk sync nothing", fault: Fault{Kind: KindHangDisk}},
	{name: "fail-writes", doc: "let its writes fail", fault: Fault{Kind: KindFailWrites, N: -1}},
	{name: "crash-at-write", doc: "crash it in the middle of its next write",
		fault: Fault{Kind: KindCrashAtWrite, Mode: disk.Torn}},
	{name: "restart", doc: "crash it, and restart it at once",
		fault: Fault{Kind: KindRestart, Mode: disk.Lose}},
}

// findEffect returns the effect for a text such as "drop" or "drop:50%". It also takes the kinds'
// spelling without hyphens.
func findEffect(what string) (e effect, found bool) {
	name, _, _ := strings.Cut(what, ":")
	i := slices.IndexFunc(effects, func(e effect) bool {
		return name == e.name || name == strings.ReplaceAll(e.name, "-", "")
	})
	if i < 0 {
		return effect{}, false
	}
	return effects[i], true
}

// parseEffect returns the fault that a text such as "drop:50%" stands for, without its machines.
func parseEffect(what string) (Fault, error) {
	name, amount, hasAmount := strings.Cut(what, ":")
	e, found := findEffect(what)
	switch {
	case !found:
		return Fault{}, fmt.Errorf("there is no fault %q", name)
	case e.setAmount != nil:
		err := e.setAmount(&e.fault, cmp.Or(amount, e.amount))
		return e.fault, err
	case hasAmount:
		return Fault{}, fmt.Errorf("%s takes no amount", name)
	}
	return e.fault, nil
}

func setDropRate(f *Fault, text string) error {
	percent, err := parsePercent("drop", text)
	f.Link = dropping(percent)
	return err
}

func setReplyDropRate(f *Fault, text string) error {
	percent, err := parsePercent("drop-replies", text)
	f.Link = &labrpc.Conditions{DropReply: percent / 100}
	return err
}

func setLateness(f *Fault, text string) error {
	lateness, err := parseTime("late", text, time.Millisecond)
	f.Link = &labrpc.Conditions{Reorder: 0.1, ReorderBy: labrpc.Constant(lateness)}
	return err
}

func setDuplicateRate(f *Fault, text string) error {
	percent, err := parsePercent("duplicate", text)
	f.Link = &labrpc.Conditions{Duplicate: percent / 100}
	return err
}

func setDelay(f *Fault, text string) error {
	longest, err := parseTime("delay", text, time.Millisecond)
	if err == nil {
		f.Link = delaying(longest)
	}
	return err
}

func setDiskLatency(f *Fault, text string) error {
	latency, err := parseTime("slow-disk", text, time.Millisecond)
	f.Latency = labrpc.Constant(latency)
	return err
}

// errNoSkew refuses the factor 1, except in a sweep, where it leaves the fault out.
var errNoSkew = errors.New("a factor of 1 is no skew")

func setPace(f *Fault, text string) error {
	const slowest, fastest = 0.1, 10
	pace, err := strconv.ParseFloat(text, 64)
	inRange := pace >= slowest && pace <= fastest
	if err != nil || !inRange {
		return fmt.Errorf("skew takes a factor from %v to %v, not %q", slowest, fastest, text)
	}
	if pace == 1 {
		return errNoSkew
	}
	f.Pace = pace
	return nil
}

// parsePercent parses a share such as "30%". subject is what an error calls it.
func parsePercent(subject, text string) (float64, error) {
	number, hasPercentSign := strings.CutSuffix(text, "%")
	percent, err := strconv.ParseFloat(number, 64)
	inRange := percent >= 0 && percent <= 100
	if !hasPercentSign || err != nil || !inRange {
		return 0, fmt.Errorf("%s takes a share such as 30%%, at most 100%%, not %q", subject, text)
	}
	return percent, nil
}

// dropping returns the conditions of a link that loses a percentage of its messages.
func dropping(percent float64) *labrpc.Conditions {
	return &labrpc.Conditions{DropRequest: percent / 100, DropReply: percent / 100}
}

// delaying returns the conditions of a link whose messages take up to longest.
func delaying(longest time.Duration) *labrpc.Conditions {
	const shortest = 100 * time.Microsecond // as on a healthy link
	return &labrpc.Conditions{Delay: labrpc.Uniform(shortest, longest)}
}
