package consensus

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "rewrite testdata with the actual output")

// TestTranscripts runs the scripts in testdata and compares their output with what is recorded
// there. See testdata/README.md.
func TestTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			want, err := os.ReadFile(file)
			require.NoError(t, err)
			got, err := play(string(want))
			require.NoError(t, err)
			if *update {
				require.NoError(t, os.WriteFile(file, []byte(got), 0o644))
				return
			}
			require.Equal(t, string(want), got,
				"if the change is intended: go test -run Transcripts -update")
		})
	}
}

// play runs a script, and returns its text with the current output of each command.
func play(script string) (string, error) {
	p := player{saved: map[string][]packet{}}
	printing := false // in the recorded output of a command
	for n, line := range strings.Split(strings.TrimSuffix(script, "\n"), "\n") {
		command, ok := strings.CutPrefix(line, "> ")
		switch {
		case ok:
			p.printf("%s", line)
			if err := p.do(strings.Fields(command)); err != nil {
				return "", fmt.Errorf("line %d: %s: %w", n+1, line, err)
			}
			printing = true
		case line == "" || strings.HasPrefix(line, "#"):
			printing = false
			p.printf("%s", line)
		case !printing:
			return "", fmt.Errorf("line %d: %q is neither a comment nor output", n+1, line)
		}
	}
	return p.text.String(), nil
}

type player struct {
	*cluster
	text   strings.Builder
	indent string
	saved  map[string][]packet
	reads  uint64

	running bool // since that time
	since   time.Duration
}

func (p *player) printf(format string, args ...any) {
	line := strings.TrimRight(fmt.Sprintf(format, args...), "\n")
	for l := range strings.SplitSeq(line, "\n") {
		p.text.WriteString(strings.TrimRight(p.indent+l, " ") + "\n")
	}
}

func (p *player) do(args []string) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%v", r)
		}
	}()
	name, args := args[0], args[1:]
	if name == "cluster" {
		return p.doCluster(args)
	}
	if f := p.onServer()[name]; f != nil {
		id, err := p.server(args)
		if err == nil {
			err = f(id, args[1:])
		}
		return err
	}
	if f := p.onMessages()[name]; f != nil {
		return f(args)
	}
	return fmt.Errorf("unknown command %q", name)
}

func (p *player) doCluster(args []string) error {
	n, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	var cfg Config
	founders := n
	for _, a := range args[1:] {
		name, value, _ := strings.Cut(a, "=")
		v, err := strconv.Atoi(value)
		switch name {
		case "chunk":
			cfg.SnapshotChunk = v
		case "batch":
			cfg.MaxBatchBytes = v
		case "window":
			cfg.MaxInflight = v
		case "founders":
			founders = v
		default:
			err = fmt.Errorf("unknown setting %q", name)
		}
		if err != nil {
			return err
		}
	}
	p.cluster = newCluster(n, cfg)
	for i, h := range p.hosts {
		if h.cfg.Members = Servers(founders); i >= founders {
			h.cfg.Members = Members{}
		}
	}
	p.seen = func(id int, before Status, out *Output) {
		for _, line := range consequences(id, before, p.hosts[id].node.Status(), out) {
			if p.running {
				line = fmt.Sprintf("%4d ms: %s", (p.now - p.since).Milliseconds(), line)
			}
			p.printf("%s", line)
		}
	}
	return nil
}

func (p *player) server(args []string) (int, error) {
	if len(args) == 0 {
		return 0, fmt.Errorf("missing server")
	}
	id, err := strconv.Atoi(strings.TrimPrefix(args[0], "S"))
	if err != nil || id < 1 || p.cluster == nil || id > len(p.hosts) {
		return 0, fmt.Errorf("unknown server %q", args[0])
	}
	return id - 1, nil
}

// onServer has the commands whose first argument is a server.
func (p *player) onServer() map[string]func(id int, args []string) error {
	return map[string]func(int, []string) error{
		"disk":       p.doDisk,
		"slow":       func(id int, _ []string) error { p.hosts[id].slow = true; return nil },
		"written":    p.doWritten,
		"crash":      func(id int, _ []string) error { p.hosts[id].node = nil; return nil },
		"restart":    func(id int, _ []string) error { p.start(id); return nil },
		"disconnect": func(id int, _ []string) error { p.cut[id] = true; return nil },
		"connect":    func(id int, _ []string) error { delete(p.cut, id); return nil },
		"timeout":    func(id int, _ []string) error { p.timeout(id); return nil },
		"tick":       func(id int, _ []string) error { p.timeout(id); return nil },
		"propose": func(id int, args []string) error {
			var events []Event
			for _, a := range args {
				events = append(events, Propose{[]byte(a)})
			}
			p.step(id, events...)
			return nil
		},
		"compact": func(id int, args []string) error {
			index, err := strconv.Atoi(args[0])
			p.step(id, Compact{index, []byte(strings.Join(args[1:], " "))})
			return err
		},
		"read": func(id int, _ []string) error {
			p.reads++
			p.step(id,
				Read{p.reads})
			return nil
		},
		"members": func(id int, args []string) error {
			var m Members
			for _, a := range args {
				name, learns := strings.CutPrefix(a, "+")
				who, err := p.server([]string{name})
				if err != nil {
					return err
				}
				if learns {
					m.Learners = append(m.Learners, who)
				} else {
					m.Voters = append(m.Voters, who)
				}
			}
			p.step(id, ChangeMembers{Members: m})
			return nil
		},
		"transfer": func(id int, args []string) error {
			to, err := p.server(args)
			if err == nil {
				p.step(id, Transfer{to})
			}
			return err
		},
	}
}

func (p *player) doWritten(id int, _ []string) error {
	if p.hosts[id].writing == nil {
		return fmt.Errorf("%s writes nothing", server(id))
	}
	p.printf("%s has written up to %d", server(id), p.hosts[id].writing.Written.LastIndex)
	p.written(id)
	return nil
}

func (p *player) doDisk(id int, args []string) error {
	d := &p.hosts[id].disk
	d.VotedFor = nobody
	for _, a := range args {
		name, value, _ := strings.Cut(a, "=")
		if name == "log" {
			for v := range strings.SplitSeq(value, ",") {
				term, err := strconv.Atoi(v)
				if err != nil {
					return err
				}
				d.Entries = append(d.Entries, Entry{Term: term})
			}
			continue
		}
		v, err := strconv.Atoi(strings.TrimPrefix(value, "S"))
		switch {
		case err != nil:
			return err
		case name == "term":
			d.Term = v
		case name == "vote":
			d.VotedFor = v - 1
		default:
			return fmt.Errorf("unknown disk field %q", name)
		}
	}
	return nil
}

// onMessages has the commands on messages, and on all servers.
func (p *player) onMessages() map[string]func(args []string) error {
	return map[string]func([]string) error{
		"start":  func([]string) error { p.boot(); return nil },
		"logs":   func([]string) error { p.printf("%s", p.logsText()); return nil },
		"states": func([]string) error { p.printf("%s", p.statesText()); return nil },
		"settle": func([]string) error {
			for len(p.inflight) > 0 {
				p.arrive(p.pick(func(packet) bool { return true }))
			}
			return nil
		},
		"deliver": func(args []string) error { return p.each(args, p.arrive) },
		"drop": func(args []string) error {
			return p.each(args,
				func(list []packet) { p.list("lost: ", list) })
		},
		"fail": func(args []string) error {
			return p.each(args, func(list []packet) {
				for _, x := range list {
					p.printf("lost, reported to %s: %s", server(x.from), x)
					p.indented(func() { p.step(x.from, RequestFailed{x.to, x.msg}) })
				}
			})
		},
		"inflight": func(args []string) error {
			return p.each(args, func(list []packet) {
				p.list("", list)
				p.inflight = append(list, p.inflight...)
			})
		},
		"copy": func(args []string) error {
			return p.each(args[1:], func(list []packet) {
				p.saved[args[0]] = slices.Clone(list)
				p.inflight = append(list, p.inflight...)
			})
		},
		"replay": func(args []string) error { p.arrive(p.saved[args[0]]); return nil },
		"run": func(args []string) error {
			d, err := time.ParseDuration(args[0])
			p.running, p.since = true, p.now
			p.run(d)
			p.running = false
			return err
		},
		"wait": func(args []string) error {
			d, err := time.ParseDuration(args[0])
			p.now += d
			return err
		},
	}
}

func (p *player) list(prefix string, list []packet) {
	for _, x := range list {
		p.printf("%s%s", prefix, x)
	}
}

func (p *player) indented(f func()) {
	p.indent += "    "
	f()
	p.indent = p.indent[4:]
}

// arrive delivers packets one by one.
func (p *player) arrive(list []packet) {
	for _, x := range list {
		if p.cut[x.from] || p.cut[x.to] || p.hosts[x.to].node == nil {
			p.printf("lost: %s", x)
			continue
		}
		p.printf("%s", x)
		p.indented(func() { p.deliver(x) })
	}
}

// each removes the packets in flight that match all of args, and passes them to f. An argument is
// S1→S2, S1→, →S2 (or with -> for →), a maximum number, or "last" for the one that was sent last.
func (p *player) each(args []string, f func([]packet)) error {
	limit, last := -1, false
	var matches []func(packet) bool
	for _, a := range args {
		if n, err := strconv.Atoi(a); err == nil {
			limit = n
			continue
		}
		if a == "last" {
			last = true
			continue
		}
		from, to, ok := strings.Cut(strings.ReplaceAll(a, "->", "→"), "→")
		if !ok {
			return fmt.Errorf("invalid message filter %q", a)
		}
		matches = append(matches, func(x packet) bool {
			return (from == "" || from == server(x.from)) && (to == "" || to == server(x.to))
		})
	}
	picked := p.pick(func(x packet) bool {
		for _, m := range matches {
			if !m(x) {
				return false
			}
		}
		if limit > 0 {
			limit--
			return true
		}
		return limit < 0
	})
	if last && len(picked) > 1 {
		rest := len(picked) - 1
		p.inflight = append(picked[:rest:rest], p.inflight...)
		picked = picked[rest:]
	}
	f(picked)
	return nil
}
