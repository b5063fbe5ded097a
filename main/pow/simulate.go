package main

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"6.824/main/internal/atomicfile"
	"6.824/main/internal/command"
	"6.824/main/internal/outfile"
)

const simulateUsage = `Usage: pow simulate [flags]

Simulate a network of full nodes in virtual time. They do real work at a low difficulty, and the
same seed always gives the same history. With -sweep, run one simulation for each delay, and compare
the stale rates with theory.

The number of messages is proportional to that of the nodes, and to that of the blocks. A message
costs more in a large network, which does not fit into the processor's caches: twice as much with
5,000 nodes as with 100.

`

// parseSimulation parses and checks the flags.
func parseSimulation(args []string, stderr io.Writer) (c simulation, err error) {
	f := flag.NewFlagSet("simulate", flag.ContinueOnError)
	var shares, sweep string
	f.IntVar(&c.nodes, "nodes", 20, "number of full nodes")
	f.IntVar(&c.blocks, "blocks", 200, "length of the best chain at which the simulation ends")
	f.IntVar(&c.degree, "degree", 6, "average number of peers of a node")
	f.StringVar(&shares, "shares", "",
		"hash power of the first nodes, as `shares` such as 0.4,0.1; the others divide the rest")
	f.DurationVar(&c.delay, "delay", 300*time.Millisecond, "mean delay of a message")
	f.DurationVar(&c.interval, "interval", 10*time.Second, "mean time between blocks")
	f.StringVar(&c.attack, "attack", "none",
		"none, or selfish: the first node mines selfishly (Eyal and Sirer)")
	f.Float64Var(&c.cut, "partition", 0,
		"partition the network into halves for this `fraction` of the time, in the middle")
	f.Int64Var(&c.seed, "seed", 1, "random seed")
	f.BoolVar(&c.quiet, "q", false, "print only the summary")
	f.StringVar(&sweep, "sweep", "",
		"run one simulation for each of these `delays`, such as 10ms,1s")
	f.StringVar(&c.page, "o", "", "draw the block tree, or the plot of a sweep, in an HTML `file`")
	f.StringVar(&c.csv, "csv", "", "write the results to a `file`, one line for each simulation")
	if err := parseOnlyFlags(f, args, simulateUsage, stderr); err != nil {
		return c, err
	}
	switch {
	case c.nodes < 2 || c.nodes > 5000:
		return c, command.Usagef("-nodes %d: must be from 2 to 5000", c.nodes)
	case c.blocks < 1 || c.blocks > 100_000:
		return c, command.Usagef("-blocks %d: must be from 1 to 100000", c.blocks)
	case c.degree < 2:
		return c, command.Usagef("-degree %d: must be at least 2", c.degree)
	case c.delay < 0 || c.delay > time.Hour:
		return c, command.Usagef("-delay %v: must be from 0 to 1h", c.delay)
	case c.interval < time.Second || c.interval > 24*time.Hour || c.interval%time.Second != 0:
		return c, command.Usagef("-interval %v: must be whole seconds, up to 24h", c.interval)
	case c.attack != "none" && c.attack != "selfish":
		return c, command.Usagef("-attack %q: must be none or selfish", c.attack)
	case !(c.cut >= 0 && c.cut < 1):
		return c, command.Usagef("-partition %v: must be at least 0 and less than 1", c.cut)
	}
	for s := range strings.SplitSeq(sweep, ",") {
		if sweep == "" {
			break
		}
		d, err := time.ParseDuration(strings.TrimSpace(s))
		if err != nil || d < 0 || d > time.Hour {
			return c, command.Usagef("-sweep: %q is not a delay from 0 to 1h", s)
		}
		c.sweep = append(c.sweep, d)
	}
	if len(c.sweep) > 0 && (c.attack != "none" || c.cut > 0) {
		return c, command.Usagef("-sweep can't be combined with -attack or -partition: " +
			"the theory covers neither")
	}
	left := 1.0
	if shares != "" {
		for s := range strings.SplitSeq(shares, ",") {
			x, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
			if err != nil || !(x >= 0 && x <= 1) {
				return c, command.Usagef("-shares: %q is not a share from 0 to 1", s)
			}
			c.shares = append(c.shares, x)
			left -= x
		}
	}
	if n := len(c.shares); n > c.nodes || left < -1e-9 || n == c.nodes && left > 1e-9 {
		return c, command.Usagef("-shares %s: the sum is %.4g, for %d nodes", shares, 1-left,
			c.nodes)
	}
	for rest := c.nodes - len(c.shares); len(c.shares) < c.nodes; {
		c.shares = append(c.shares, max(left, 0)/float64(rest))
	}
	return c, nil
}

// simulate runs pow simulate. It returns only if the simulation can't begin.
func simulate(args []string, stdout, stderr io.Writer) error {
	c, err := parseSimulation(args, stderr)
	if err != nil {
		return err
	}
	if err := outfile.Check(c.csv, c.page); err != nil {
		return err
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // collect rarely: most of the nodes' memory stays in use
	}
	inVirtualTime(func(t *testing.T) {
		os.Exit(command.Report(stderr, "pow simulate", c.report(t, stdout)))
	})
	return nil // not reached
}

// report runs the simulations, prints the results, and writes the requested files.
func (c simulation) report(t *testing.T, stdout io.Writer) error {
	var points []point
	var draw func() ([]byte, error)
	if len(c.sweep) > 0 {
		points = c.runSweep(t)
		printPoints(stdout, points)
		printConfirmations(stdout, c.interval)
		draw = func() ([]byte, error) { return plotPage(c, points) }
	} else {
		var tree *blockTree
		started := time.Now()
		synctest.Test(t, func(*testing.T) { tree = c.run(stdout) })
		s := tree.summary(c)
		s.print(stdout, time.Since(started))
		points = []point{newPoint(c, s)}
		draw = func() ([]byte, error) { return tree.page(c, s) }
	}
	if c.csv != "" {
		var b bytes.Buffer
		if err := writeCSV(&b, points); err != nil {
			return err
		}
		if err := atomicfile.Save(c.csv, b.Bytes()); err != nil {
			return err
		}
	}
	if c.page == "" {
		return nil
	}
	page, err := draw()
	if err != nil {
		return err
	}
	if err := atomicfile.Save(c.page, page); err != nil {
		return err
	}
	fmt.Fprintf(stdout, "\npicture: %s\n", c.page)
	return nil
}

// inVirtualTime calls f with a test, since testing/synctest provides virtual time only to tests.
// It does not return.
func inVirtualTime(f func(*testing.T)) {
	os.Args = os.Args[:1]
	testing.Main(func(string, string) (bool, error) { return true, nil },
		[]testing.InternalTest{{Name: "simulate", F: f}}, nil, nil)
}
