package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"6.824/main/internal/kvproto"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/kv/internal/cluster"
)

// statusTimeout is short, since a server that is paused takes all of it.
const statusTimeout = 3 * time.Second

func status(ctx context.Context, args []string) error {
	f := newClientFlags("status [flags]", statusTimeout)
	asJSON := f.Bool("json", false, "print JSON")
	if _, err := f.parse(args, 0, 0); err != nil {
		return err
	}
	return f.with(ctx, func(ctx context.Context, c *cluster.Client) error {
		servers := c.Status(ctx)
		if *asJSON {
			return json.NewEncoder(os.Stdout).Encode(map[string]any{"cluster": c.Settings.Cluster,
				"hash": c.Settings.Hash, "servers": servers})
		}
		columns := []table.Column{{Header: "server"}, {Header: "address"}, {Header: "role"}}
		for _, head := range []string{"term", "snapshot", "commit", "last", "bytes", "pid"} {
			columns = append(columns, table.Column{Header: head, AlignRight: true})
		}
		t := table.New(columns...)
		for _, s := range servers {
			if s.Error != "" {
				t.AddRow(s.Name, s.Addr, role(s))
			} else {
				t.AddRow(s.Name, s.Addr, role(s), known(s.Term), known(s.Snapshot),
					known(s.Commit),
					known(s.Last), s.Bytes, s.PID)
			}
		}
		t.Print(screen.Of(os.Stdout))
		for _, s := range servers {
			if s.Error != "" {
				fmt.Printf("%s: %s\n", s.Name, printable(s.Error))
			}
		}
		if names := awaited(servers); len(names) > 0 && !c.Student {
			fmt.Printf("A first start needs all first servers, so it waits for %s.\n",
				strings.Join(names, ", "))
		}
		return nil
	})
}

// awaited returns the unreachable servers of those groups whose other servers are founders that
// have seen no election.
func awaited(servers []cluster.Status) (names []string) {
	answers, hasRun := map[int]bool{}, map[int]bool{} // by group
	for _, s := range servers {
		if s.Error == "" {
			answers[s.Group] = true
			hasRun[s.Group] = hasRun[s.Group] || s.Term != 0 || s.Role == kvproto.Joining
		}
	}
	for _, s := range servers {
		if s.Error != "" && answers[s.Group] && !hasRun[s.Group] {
			names = append(names, s.Name)
		}
	}
	return names
}

func role(s cluster.Status) table.Cell {
	if s.Error != "" {
		return table.Cell{Text: "unreachable", Style: screen.Bad}
	}
	return table.Cell{Text: s.Role}
}

// known returns n, or a dash if it is unknown.
func known(n int) any {
	if n < 0 {
		return "-"
	}
	return n
}
