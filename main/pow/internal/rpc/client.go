package rpc

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/tcp"
	"6.824/labrpc/tcp/sameuser"
)

// The files in a node's folder that a client reads.
const (
	CookieFile = ".cookie"
	NodeFile   = "node.json" // its field "rpc" is the address
)

// maxReply bounds a reply, in bytes.
const maxReply = 256 << 20

// Client calls a node. It reads the node's files for each call, since a restart changes them.
type Client struct {
	dir, addr string
	security  tcp.Security
	http      http.Client
}

// Open returns a client of the node whose cookie is in dir. If addr is empty, that folder has the
// address, too.
func Open(dir, addr string, security tcp.Security) (*Client, error) {
	if addr != "" {
		if err := security.Check(addr); err != nil {
			return nil, err
		}
	}
	c := &Client{dir: dir, addr: addr, security: security}
	transport := &http.Transport{TLSClientConfig: security.ClientTLS(), DisableKeepAlives: true}
	if security == (tcp.Security{}) { // a dead node's port may be anybody's by now
		transport.DialContext = func(ctx context.Context, _, addr string) (net.Conn, error) {
			return sameuser.Dial(ctx, addr)
		}
	}
	c.http.Transport = transport
	c.http.CheckRedirect = func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse // the cookie goes nowhere else
	}
	return c, nil
}

// Call calls a method, and decodes its result into what result points to, unless that is nil. If
// the node has answered with an error, that is an *[Error].
func (c *Client) Call(ctx context.Context, result any, method string, params ...any) error {
	body, err := json.Marshal(
		map[string]any{"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
	if err != nil {
		return err
	}
	if body, err = c.post(ctx, body); err != nil {
		return err
	}
	var reply struct {
		Result json.RawMessage
		Error  *Error
	}
	switch err := json.Unmarshal(body, &reply); {
	case err != nil:
		return fmt.Errorf("the reply is no JSON-RPC: %w", err)
	case reply.Error != nil:
		return reply.Error
	case result == nil:
		return nil
	}
	return json.Unmarshal(reply.Result, result)
}

func (c *Client) post(ctx context.Context, body []byte) ([]byte, error) {
	cookie, err := os.ReadFile(filepath.Join(c.dir, CookieFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("no node runs in %s: it has no %s", c.dir, CookieFile)
	} else if err != nil {
		return nil, err
	}
	addr, err := c.address()
	if err != nil {
		return nil, err
	}
	url := "http://" + addr
	if c.security.Certs != nil {
		url = "https://" + addr
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	user, password, _ := strings.Cut(strings.Trim(string(cookie), "\ufeff \r\n"), ":")
	r.SetBasicAuth(user, password)
	r.Header.Set("Content-Type", "application/json")
	response, err := c.http.Do(r)
	if err != nil {
		return nil, fmt.Errorf("no answer from the node at %s: %w", addr, errors.Unwrap(err))
	}
	defer response.Body.Close()
	body, err = io.ReadAll(io.LimitReader(response.Body, maxReply))
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("the node at %s answers with status %d: %.200q", addr,
			response.StatusCode, bytes.TrimSpace(body))
	}
	return body, err
}

func (c *Client) address() (string, error) {
	if c.addr != "" {
		return c.addr, nil
	}
	path := filepath.Join(c.dir, NodeFile)
	b, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	var node struct{ RPC string }
	if err := json.Unmarshal(bytes.TrimPrefix(b, []byte("\ufeff")), &node); err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	if host, port, _ := net.SplitHostPort(node.RPC); net.ParseIP(host).IsUnspecified() {
		node.RPC = net.JoinHostPort("127.0.0.1", port)
	}
	return node.RPC, c.security.Check(node.RPC)
}
