package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"6.824/main/internal/command"
	"6.824/main/internal/secure"
	"6.824/main/pow/internal/daemon"
	"6.824/main/pow/internal/rpc"
)

const cliUsage = `Usage: pow cli [flags] METHOD [PARAM...]

Call a node over JSON-RPC, and print the result. The methods are named as in Bitcoin Core:

`

func runCLI(args []string, stdout, stderr io.Writer) error {
	var usage strings.Builder
	usage.WriteString(cliUsage)
	for _, s := range daemon.Signatures() {
		usage.WriteString("  " + string(s) + "\n")
	}
	f := flag.NewFlagSet("cli", flag.ContinueOnError)
	dir := f.String("data", defaultNode, "the node's `folder`, or one with a copy of its .cookie")
	addr := f.String("rpc", "", "the node's `address` (default: the one in its folder)")
	field := f.String("get", "", "print only this `field` of the result")
	quoted := f.Bool("json", false, "print strings and null as JSON, too")
	name := f.String("as", "client", "with -certs, the `name` of the certificate to use")
	securityOf := secure.Flags(f)
	if err := parseFlags(f, args, usage.String()+"\n", stderr); err != nil {
		return err
	}
	if f.NArg() == 0 {
		return command.Usagef("missing METHOD\n\n%s\n-h lists the flags.", usage.String())
	}
	for _, word := range f.Args()[1:] {
		name, _, _ := strings.Cut(strings.TrimLeft(word, "-"), "=")
		if strings.HasPrefix(word, "-") && (f.Lookup(name) != nil || name == "h") {
			return command.Usagef("-%s: flags come before the method", name)
		}
	}
	security, err := securityOf(*name)
	if err != nil {
		return err
	}
	client, err := rpc.Open(*dir, *addr, security)
	if err != nil {
		return err
	}
	var result json.RawMessage
	err = client.Call(context.Background(), &result, f.Arg(0), paramsOf(f.Arg(0), f.Args()[1:])...)
	if e, ok := errors.AsType[*rpc.Error](err); ok {
		fmt.Fprintf(stderr, "error code: %d\nerror message:\n%s\n", e.Code, e.Message)
		return command.Exit(command.Failure)
	}
	if err == nil && *field != "" {
		result, err = fieldOf(result, *field)
	}
	if err == nil {
		err = printResult(stdout, result, *quoted)
	}
	return err
}

func paramsOf(method string, words []string) []any {
	for _, s := range daemon.Signatures() {
		if s.Name() == method {
			return s.Params(words)
		}
	}
	return nil // the node will answer that the method is unknown
}

func fieldOf(result json.RawMessage, name string) (json.RawMessage, error) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(result, &fields) != nil || fields[name] == nil {
		return nil, fmt.Errorf("-get: the result has no field %q: %.500s", name, result)
	}
	return fields[name], nil
}

// printResult prints JSON. Unless quoted is set, it prints a string without quotes, and nothing
// for null, as bitcoin-cli does.
func printResult(w io.Writer, result json.RawMessage, quoted bool) error {
	var text *string
	var out bytes.Buffer
	if quoted || json.Unmarshal(result, &text) != nil {
		if err := json.Indent(&out, result, "", "  "); err != nil {
			return err
		}
		text = new(out.String())
	}
	if text == nil {
		return nil
	}
	_, err := fmt.Fprintln(w, *text)
	return err
}
