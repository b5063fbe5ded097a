package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/kv/internal/cluster"
	"6.824/raft/rsm/clerk"
	"6.824/shardctrler"
)

func groups(ctx context.Context, args []string) error {
	f := newClientFlags("groups [flags] [list | join GID... | leave GID... | move SHARD GID | "+
		"accept-loss GID]", defaultTimeout)
	force := f.Bool("force", false, "make a change even if it takes shards down")
	wait := f.Bool("wait", true, "leave: wait until the groups' folders may be deleted")
	operands, err := f.parse(args, 0, math.MaxInt)
	if err != nil {
		return err
	}
	if len(operands) == 0 {
		operands = []string{"list"}
	}
	var numbers []int
	for _, text := range operands[1:] {
		n, err := strconv.Atoi(text)
		if err != nil {
			return f.misuse("%.99q is no number", text)
		}
		numbers = append(numbers, n)
	}
	verb, n := operands[0], len(numbers)
	if !(verb == "list" && n == 0 || verb == "move" && n == 2 || verb == "accept-loss" && n == 1 ||
		(verb == "join" || verb == "leave") && n > 0) {
		return f.misuse("unexpected arguments %.99q", operands)
	}
	with := f.asAdmin
	if verb == "list" {
		with = f.with
	}
	return with(ctx, func(ctx context.Context, c *cluster.Client) error {
		if !c.Sharded {
			return errors.New("the store is not sharded; kv up -groups N makes one that is")
		}
		a := &groupAdmin{c, c.Controller(), f.timeout / 4, *force}
		switch verb {
		case "join":
			return a.join(ctx, numbers)
		case "leave":
			return a.leave(ctx, numbers, *wait)
		case "move":
			return a.move(ctx, numbers[0], numbers[1])
		case "accept-loss":
			return a.acceptLoss(ctx, numbers[0])
		}
		return a.list(ctx)
	})
}

// groupAdmin has the verbs of kv groups.
type groupAdmin struct {
	cluster  *cluster.Client
	ctrler   *shardctrler.Client
	patience time.Duration // how long a group may take to answer
	force    bool
}

// surveyInterval is the pause between two looks at something that a verb waits for.
const surveyInterval = 100 * time.Millisecond

func (a *groupAdmin) list(ctx context.Context) error {
	s, err := a.cluster.Survey(ctx, a.patience)
	if err != nil {
		return err
	}
	printConfig(s.Config)
	for _, line := range s.Problems() {
		fmt.Println(line)
	}
	return nil
}

func (a *groupAdmin) join(ctx context.Context, gids []int) error {
	for _, gid := range gids {
		if _, err := a.cluster.Voters(ctx, gid); err != nil {
			return err
		}
	}
	err := a.permit(ctx, gids, func(c shardctrler.Config) shardctrler.Config {
		for _, gid := range gids {
			c.Groups[gid] = []string{} // the names don't matter
		}
		return c.Balanced()
	})
	if err != nil {
		return err
	}
	num, err := a.cluster.Join(ctx, gids)
	return a.print(ctx, num, err)
}

func (a *groupAdmin) move(ctx context.Context, shard, gid int) error {
	err := a.permit(ctx, nil, func(c shardctrler.Config) shardctrler.Config {
		if shard >= 0 && shard < len(c.Shards) && c.Groups[gid] != nil { // or else Move refuses
			c.Shards[shard] = gid
		}
		return c
	})
	if err != nil {
		return err
	}
	num, err := a.ctrler.Move(ctx, shard, gid)
	return a.print(ctx, num, err)
}

// leave removes groups, unless none would remain. For groups that have left before, it only waits.
func (a *groupAdmin) leave(ctx context.Context, gids []int, wait bool) error {
	config, err := a.ctrler.Query(ctx, -1)
	if err != nil {
		return err
	}
	if _, err := a.stillNeeded(ctx, gids); err != nil { // such as a group that has never joined
		return err
	}
	present := slices.DeleteFunc(config.GIDs(), func(gid int) bool {
		return !slices.Contains(gids, gid)
	})
	num := config.Num
	if len(present) > 0 {
		if len(present) == len(config.Groups) {
			return errors.New("no group would be left to serve the shards; let another join first")
		}
		err := a.permit(ctx, nil, func(c shardctrler.Config) shardctrler.Config {
			for _, gid := range present {
				delete(c.Groups, gid)
			}
			return c.Balanced()
		})
		if err != nil {
			return err
		}
		if num, err = a.ctrler.Leave(ctx, present); err != nil {
			return err
		}
	}
	if err := a.print(ctx, num, nil); err != nil || !wait {
		return err
	}
	return a.awaitHandOver(ctx, gids)
}

// stillNeeded reports whether the folders of any of the groups must be kept.
func (a *groupAdmin) stillNeeded(ctx context.Context, gids []int) (needed bool, err error) {
	for _, gid := range gids {
		dispensable, err := a.ctrler.Dispensable(ctx, gid)
		if err != nil {
			return true, err
		}
		needed = needed || !dispensable
	}
	return needed, nil
}

// awaitHandOver waits until the folders of groups that have left may be deleted.
func (a *groupAdmin) awaitHandOver(ctx context.Context, gids []int) error {
	list := strings.Trim(fmt.Sprint(gids), "[]")
	for {
		if needed, _ := a.stillNeeded(ctx, gids); !needed {
			fmt.Printf("the hand-over is done: the folders of group %s may be deleted\n", list)
			return nil
		}
		if clerk.Sleep(ctx, surveyInterval) != nil {
			break
		}
	}
	var problems string
	if errors.Is(ctx.Err(), context.DeadlineExceeded) { // not Ctrl-C: take a moment to say why
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
		defer cancel()
		if s, err := a.cluster.Survey(last, time.Second); err == nil {
			problems = indented(s.Problems())
		}
	}
	return command.WithStatus(statusMaybe, fmt.Errorf("group %s has left, but the hand-over is "+
		"unfinished: its folders may NOT be deleted yet%s\nrepeat the command to go on waiting",
		list, problems))
}

// permit waits until a change would take no shard down, and returns an error if that does not
// happen in time. change returns the configuration that would follow a given one. joining lists
// the groups that it adds.
func (a *groupAdmin) permit(ctx context.Context, joining []int,
	change func(shardctrler.Config) shardctrler.Config) error {
	var refusal error
	for !a.force {
		s, err := a.cluster.Survey(ctx, a.patience, joining...)
		if err == nil {
			err = ctx.Err() // which may have cut the groups short
		}
		if err != nil && refusal != nil {
			return refusal
		} else if err != nil {
			return err
		}
		next := s.Config
		next.Groups = maps.Clone(next.Groups)
		reason, final := s.Objection(change(next))
		if reason == "" {
			break
		}
		refusal = fmt.Errorf("nothing was changed: %s%s\nrepeat the command when that is over; "+
			"-force makes the change anyway\n%s", reason, indented(s.Problems()),
			cluster.StartEmpty)
		if final || clerk.Sleep(ctx, surveyInterval) != nil {
			return refusal
		}
	}
	return nil
}

// acceptLoss lets a group that reports a loss of data go on with what it has.
func (a *groupAdmin) acceptLoss(ctx context.Context, gid int) error {
	refusal := context.DeadlineExceeded
	for { // a group that has just started needs a moment to notice its loss
		s, err := a.cluster.Survey(ctx, a.patience, gid)
		if ctx.Err() != nil {
			return refusal
		} else if err != nil {
			return err
		}
		var id uint64
		if id, refusal = s.Loss(gid); refusal == nil {
			if err := a.ctrler.AcceptLoss(ctx, gid, id); err != nil {
				return err
			}
			fmt.Printf("group %d goes on with what it has; what only its earlier folders had is "+
				"lost\n", gid)
			return nil
		}
		if clerk.Sleep(ctx, surveyInterval) != nil {
			return refusal
		}
	}
}

// indented returns lines for the end of an error's first line.
func indented(lines []string) (text string) {
	for _, line := range lines {
		text += "\n  " + line
	}
	return text
}

// print prints the configuration that a change has made, or returns the change's error.
func (a *groupAdmin) print(ctx context.Context, num int, err error) error {
	if err != nil {
		return err
	}
	config, err := a.ctrler.Query(ctx, num)
	if err == nil {
		printConfig(config)
	}
	return err
}

func printConfig(config shardctrler.Config) {
	if len(config.Groups) == 0 {
		fmt.Println("no group has joined")
		return
	}
	fmt.Println("configuration", config.Num)
	t := table.New(table.Column{Header: "group"}, table.Column{Header: "servers"},
		table.Column{Header: "shards"})
	for _, gid := range config.GIDs() {
		var shards []string
		for shard, owner := range config.Shards {
			if owner == gid {
				shards = append(shards, strconv.Itoa(shard))
			}
		}
		t.AddRow(gid, strings.Join(config.Groups[gid], " "), strings.Join(shards, " "))
	}
	t.Print(screen.Of(os.Stdout))
}
