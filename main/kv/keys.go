package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"6.824/kvraft/store"
	"6.824/main/internal/screen"
	"6.824/main/kv/internal/cluster"
)

const defaultTimeout = 10 * time.Second

func get(ctx context.Context, args []string) error {
	f := newClientFlags("get [flags] KEY", defaultTimeout)
	raw := f.Bool("raw", false, "print the value's bytes and nothing else")
	operands, err := f.parse(args, 1, 1)
	if err != nil {
		return err
	}
	return f.with(ctx, func(ctx context.Context, c *cluster.Client) error {
		value, _, err := c.NewStore().Get(ctx, operands[0])
		switch {
		case err != nil:
			return about(operands[0], err)
		case *raw:
			_, err = fmt.Print(value)
		case screen.Of(os.Stdout).Live:
			_, err = fmt.Println(printable(value))
		default:
			_, err = fmt.Println(value)
		}
		return err
	})
}

func put(ctx context.Context, args []string) error {
	return write(ctx, "put", args, store.Client.Put)
}

func appendTo(ctx context.Context, args []string) error {
	return write(ctx, "append", args, store.Client.Append)
}

func write(ctx context.Context, name string, args []string,
	do func(store.Client, context.Context, string, string) (int64, error)) error {
	f := newClientFlags(name+" [flags] KEY VALUE | -stdin KEY", defaultTimeout)
	stdin := f.Bool("stdin", false, "read the value from standard input")
	operands, err := f.parse(args, 1, 2)
	if err != nil {
		return err
	}
	if *stdin == (len(operands) == 2) {
		return f.misuse("give either a value or -stdin")
	}
	if *stdin {
		value, err := readValue(ctx)
		if err != nil {
			return err
		}
		operands = append(operands, string(value))
	}
	return f.with(ctx, func(ctx context.Context, c *cluster.Client) error {
		_, err := do(c.NewStore(), ctx, operands[0], operands[1])
		if errors.Is(err, store.ErrTooLarge) {
			err = fmt.Errorf("%s of %d bytes to a key of %d: %w", name, len(operands[1]),
				len(operands[0]), err)
		}
		return confirm(about(operands[0], err))
	})
}

// readValue reads standard input, up to a byte more than a value may have, unless ctx ends first.
func readValue(ctx context.Context) ([]byte, error) {
	var value []byte
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = io.ReadAll(io.LimitReader(os.Stdin, store.MaxValue+1))
		if len(value) > store.MaxValue {
			err = fmt.Errorf("the input has %d bytes or more: %w", len(value), store.ErrTooLarge)
		}
		done <- err
	}()
	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func remove(ctx context.Context, args []string) error {
	f := newClientFlags("delete [flags] KEY", defaultTimeout)
	operands, err := f.parse(args, 1, 1)
	if err != nil {
		return err
	}
	return f.with(ctx, func(ctx context.Context, c *cluster.Client) error {
		return confirm(about(operands[0], c.NewStore().Delete(ctx, operands[0])))
	})
}

func scan(ctx context.Context, args []string) error {
	f := newClientFlags("scan [flags] [PREFIX]", defaultTimeout)
	limit := f.Uint("limit", 0, "print at most `n` keys; 0 means all")
	operands, err := f.parse(args, 0, 1)
	if err != nil {
		return err
	}
	return f.with(ctx, func(_ context.Context, c *cluster.Client) error {
		out, count := bufio.NewWriter(os.Stdout), uint(0)
		err := c.Scan(ctx, strings.Join(operands, ""), f.timeout, func(p store.Pair) bool {
			_, err := fmt.Fprintf(out, "%s\t%s\n", printable(p.Key), printable(p.Value))
			count++
			return err == nil && count != *limit
		})
		return errors.Join(err, out.Flush())
	})
}

// about adds the key to an error that concerns it.
func about(key string, err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("%.99q: %w", key, err)
	}
	return err
}

// confirm prints OK unless there is an error.
func confirm(err error) error {
	if err == nil {
		_, err = fmt.Println("OK")
	}
	return err
}

// printable returns text, quoted as in Go if it could be misread or could control a terminal.
func printable(text string) string {
	if !utf8.ValidString(text) || strings.HasPrefix(text, `"`) ||
		strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsGraphic(r) }) {
		return strconv.Quote(text)
	}
	return text
}
