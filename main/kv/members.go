package main

import (
	"cmp"
	"context"
	"math"
	"os"
	"time"

	"6.824/main/internal/kvproto"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/kv/internal/cluster"
)

func members(ctx context.Context, args []string) error {
	f := newClientFlags("members [flags] [list | add NAME... | remove NAME... | replace OLD NEW]",
		time.Minute) // a new server must get all data first
	operands, err := f.parse(args, 0, math.MaxInt)
	if err != nil {
		return err
	}
	var add, remove []string
	switch n := len(operands); {
	case n == 0 || n == 1 && operands[0] == "list":
		return f.with(ctx, listMembers)
	case n > 1 && operands[0] == "add":
		add = operands[1:]
	case n > 1 && operands[0] == "remove":
		remove = operands[1:]
	case n == 3 && operands[0] == "replace":
		remove, add = operands[1:2], operands[2:]
	default:
		return f.misuse("unexpected arguments %.99q", operands)
	}
	return f.asAdmin(ctx, func(ctx context.Context, c *cluster.Client) error {
		return confirm(c.Change(ctx, add, remove))
	})
}

func listMembers(ctx context.Context, c *cluster.Client) error {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	t := table.New(table.Column{Header: "server"}, table.Column{Header: "votes"},
		table.Column{Header: "role"}, table.Column{Header: "address"},
		table.Column{Header: "etcd API"},
		table.Column{Header: "status page", Optional: true})
	votes := map[string]string{kvproto.Voter: "yes", "": "?"}
	for _, s := range c.Status(ctx) {
		t.AddRow(s.Name, cmp.Or(votes[s.Membership], "no"), role(s), s.Addr, s.Etcd, s.HTTP)
	}
	t.Print(screen.Of(os.Stdout))
	return nil
}
