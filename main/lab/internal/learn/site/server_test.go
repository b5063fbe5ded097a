package site

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
)

func ask(t *testing.T, s *Server, method, path string, status int) *httptest.ResponseRecorder {
	t.Helper()
	w := httptest.NewRecorder()
	request := httptest.NewRequest(method, "/"+path, nil)
	request.Header.Set("Prefer", "respond-async")
	s.ServeHTTP(w, request)
	require.Equal(t, status, w.Code, w.Body.String())
	return w
}

func TestServerRunsAJobOnceAndAgainAfterAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outcome, calls := make(chan error), 0
		s := &Server{StaticFiles: Files{"index.html": []byte("front")},
			RenderPlaceholder: func(s Status) ([]byte, error) {
				return []byte(s.Describe("")),
					nil
			},
			Jobs: []*Job{{Paths: []string{"a.wasm", "b.html"},
				Make: func(p *Progress) (Files, error) {
					calls++
					p.Set(Step{Recording, 3, 9})
					return Files{"a.wasm": []byte("a"), "b.html": []byte("b")}, <-outcome
				}}}}
		get := func(path string, status int) string {
			t.Helper()
			return ask(t, s, "GET", path, status).Body.String()
		}
		ask(t, s, "HEAD", "a.wasm", http.StatusAccepted)
		get("other.html", http.StatusNotFound)
		require.Zero(t, calls)

		get("a.wasm", http.StatusAccepted)
		require.Equal(t, "front", get("", http.StatusOK))
		time.Sleep(5 * time.Second)
		require.JSONEq(t, `{"doing":"play.progress.recording","done":3,"total":9,"seconds":6}`,
			get("a.wasm", http.StatusAccepted))
		page := ask(t, s, "GET", "b.html", http.StatusAccepted)
		require.Equal(t, "3 of 9 runs recorded", page.Body.String())
		require.NotEmpty(t, page.Header().Get("Refresh"))

		outcome <- &gotool.BuildError{Package: "raft", Output: "raft.go:7: oops"}
		require.Contains(t, get("a.wasm", http.StatusInternalServerError),
			`"failure":"raft does not build\nraft.go:7: oops"`)

		get("a.wasm", http.StatusAccepted)
		outcome <- nil
		require.Equal(t, "a", get("a.wasm", http.StatusOK))
		require.Equal(t, "b", get("b.html", http.StatusOK))
		require.Equal(t, 2, calls)
	})
}

func TestPlainRequestForAProgramWaitsForIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Server{
			Jobs: []*Job{{Paths: []string{"a.wasm"}, Make: func(*Progress) (Files, error) {
				time.Sleep(time.Minute)
				return Files{"a.wasm": []byte("a")}, nil
			}}}}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, httptest.NewRequest("GET", "/a.wasm", nil))
		require.Equal(t, http.StatusOK, w.Code)
		require.Equal(t, "a", w.Body.String())
	})
}

func TestClosedServerWaitsForJobsAndBeginsNone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ended := 0
		slow := func(*Progress) (Files, error) {
			time.Sleep(time.Minute)
			ended++
			return nil, nil
		}
		var s Server
		s.Start(&Job{Make: slow})
		s.Close()
		require.Equal(t, 1, ended)
		s.Start(&Job{Make: slow})
		s.Close()
		require.Equal(t, 1, ended)
	})
}

func TestQueuedJobShowsHowFarTheFirstIs(t *testing.T) {
	var q Queue
	var first, second Progress
	leave := q.Enter(&first)
	first.Set(Step{Recording, 3, 9})
	entered := make(chan func())
	go func() { entered <- q.Enter(&second) }()
	require.Eventually(t, func() bool { return second.Step() == Step{Waiting, 3, 9} },
		time.Minute, time.Millisecond)
	leave()
	defer (<-entered)()
	require.Equal(t, Step{Activity: Preparing}, second.Step())
}
