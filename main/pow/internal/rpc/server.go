package rpc

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"6.824/main/internal/atomicfile"
)

// The limits of a server.
const (
	MaxRequest = 1 << 20 // bytes
	maxBatch   = 100
	maxCalls   = 64 // requests at a time
	readTime   = 30 * time.Second
)

// Server answers requests that carry its cookie.
type Server struct {
	cookie  string // "user:password" for basic authentication
	methods []Method
	calls   chan struct{}
}

// NewServer returns a server with a new cookie.
func NewServer(methods []Method) *Server {
	return &Server{"__cookie__:" + rand.Text(), methods, make(chan struct{}, maxCalls)}
}

// WriteCookie writes the [CookieFile] in dir, atomically. Only its owner can read it.
func (s *Server) WriteCookie(dir string) error {
	return atomicfile.Write(filepath.Join(dir, CookieFile), []byte(s.cookie),
		atomicfile.Options{Mode: 0o600})
}

// HTTP returns an HTTP server for s that does not wait long for slow clients.
func (s *Server) HTTP() *http.Server {
	return &http.Server{Handler: s, ReadTimeout: readTime, MaxHeaderBytes: 8 << 10}
}

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	user, password, _ := r.BasicAuth()
	if subtle.ConstantTimeCompare([]byte(user+":"+password), []byte(s.cookie)) != 1 {
		w.Header().Set("WWW-Authenticate", `Basic realm="jsonrpc"`)
		http.Error(w, "the cookie is wrong or missing", http.StatusUnauthorized)
		return
	}
	if r.Method != http.MethodPost {
		http.Error(w, "only POST is allowed", http.StatusMethodNotAllowed)
		return
	}
	select {
	case s.calls <- struct{}{}:
		defer func() { <-s.calls }()
	default:
		http.Error(w, "too many requests at a time", http.StatusServiceUnavailable)
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxRequest))
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		size := max(r.ContentLength, MaxRequest+1) // a stream has no length
		http.Error(w, fmt.Sprintf("a request of at least %d bytes, at most %d are allowed", size,
			MaxRequest), http.StatusRequestEntityTooLarge)
		return
	} else if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	answer, status := s.answer(r.Context(), body)
	http.NewResponseController(w).SetWriteDeadline(time.Now().Add(readTime))
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	if status != http.StatusNoContent {
		json.NewEncoder(w).Encode(answer)
	}
}

// answer returns the reply to a request or a batch, and the HTTP status.
func (s *Server) answer(ctx context.Context, body []byte) (any, int) {
	if !json.Valid(body) {
		return request{}.reply(nil, Errorf(ParseError, "the request is no JSON"))
	}
	var batch []json.RawMessage
	if bytes.TrimSpace(body)[0] != '[' || json.Unmarshal(body, &batch) != nil {
		return s.call(ctx, body)
	}
	if len(batch) > maxBatch {
		return request{}.reply(nil,
			Errorf(InvalidRequest, "%d requests, at most %d are allowed", len(batch), maxBatch))
	}
	replies := []any{}
	for _, one := range batch {
		if reply, status := s.call(ctx, one); status != http.StatusNoContent {
			replies = append(replies, reply)
		}
	}
	if len(replies) == 0 && len(batch) > 0 {
		return nil, http.StatusNoContent
	}
	return replies, http.StatusOK
}

type request struct {
	Version any             `json:"jsonrpc"`
	ID      json.RawMessage `json:"id"`
	Method  string          `json:"method"`
	Params  json.RawMessage `json:"params"`
}

func (s *Server) call(ctx context.Context, body []byte) (reply any, status int) {
	var r request
	if json.Unmarshal(body, &r) != nil || r.Method == "" {
		return request{ID: r.ID}.reply(nil, Errorf(InvalidRequest, "the request has no method"))
	}
	return r.reply(s.run(ctx, r))
}

func (s *Server) run(ctx context.Context, r request) (any, error) {
	i := slices.IndexFunc(s.methods, func(m Method) bool { return m.Signature.Name() == r.Method })
	if i < 0 {
		return nil, Errorf(MethodNotFound, "unknown method %.80q; help lists all", r.Method)
	}
	args, err := s.methods[i].Signature.bind(r.Params)
	if err != nil {
		return nil, err
	}
	return s.methods[i].Run(ctx, args)
}

// reply returns the reply to r, and its HTTP status. Version 2.0 has either a result or an error,
// and no reply without an id. Version 1.0 has both, and shows errors in the status, too.
func (r request) reply(result any, err error) (map[string]any, int) {
	failure, known := errors.AsType[*Error](err)
	if err != nil && !known {
		failure = &Error{Misc, err.Error()}
	}
	if r.Version == "2.0" {
		switch {
		case r.ID == nil:
			return nil, http.StatusNoContent
		case err != nil:
			return map[string]any{"jsonrpc": "2.0", "id": r.ID, "error": failure}, http.StatusOK
		}
		return map[string]any{"jsonrpc": "2.0", "id": r.ID, "result": result}, http.StatusOK
	}
	status := http.StatusInternalServerError
	switch {
	case err == nil:
		return map[string]any{"id": r.ID, "result": result, "error": nil}, http.StatusOK
	case failure.Code == InvalidRequest:
		status = http.StatusBadRequest
	case failure.Code == MethodNotFound:
		status = http.StatusNotFound
	}
	return map[string]any{"id": r.ID, "result": nil, "error": failure}, status
}
