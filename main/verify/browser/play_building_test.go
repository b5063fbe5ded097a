package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPlayBuilding holds a program back with the answers of lab play, which the page must show.
func TestPlayBuilding(t *testing.T) {
	var built atomic.Bool
	files := http.FileServerFS(playSite(t))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if built.Load() || !strings.HasSuffix(r.URL.Path, ".wasm.gz") {
			files.ServeHTTP(w, r)
			return
		}
		assert.Equal(t, "respond-async", r.Header.Get("Prefer"))
		time.Sleep(100 * time.Millisecond) // as lab play does, since the page asks again at once
		w.WriteHeader(http.StatusAccepted)
		fmt.Fprint(w, `{"doing":"play.progress.compiling","done":57,"total":190,"seconds":12}`)
	}))
	defer server.Close()
	p := &player{t: t, tab: start(t, 1366, 768)}
	defer listen(t, p.tab).quiet(t)
	p.do(chromedp.Navigate(server.URL + "/play/#lab=raft"))
	for _, size := range [][2]int64{{390, 844}, {1366, 768}} {
		p.do(chromedp.EmulateViewport(size[0], size[1]))
		for i, step := range []string{"compiling package 57 of at most 190 · 12 s",
			"正在编译第 57 个包，最多 190 个 · 12 秒"} {
			p.until(fmt.Sprintf("byId('build-step').innerText === %q", step))
			require.True(t, eval[bool](t, p.tab, "byId('bar').checkVisibility()"))
			require.InDelta(t, 0.3, eval[float64](t, p.tab, "byId('bar').position"), 0.001)
			p.shoot(fmt.Sprintf("building-%d-%d", size[0], i))
			assert.Empty(t, eval[[]string](t, p.tab, faintTexts))
			p.enter("button.language")
		}
	}
	built.Store(true)
	p.until(find("html[data-ready]") + " && byId('loading').hidden && byId('building').hidden")
}

// TestPlayFailedBuild answers as lab play does if it can't build a program.
func TestPlayFailedBuild(t *testing.T) {
	files := http.FileServerFS(playSite(t))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, ".wasm.gz") {
			files.ServeHTTP(w, r)
			return
		}
		http.Error(w, `{"failure":"raft.go:7: <b> is undefined"}`, http.StatusInternalServerError)
	}))
	defer server.Close()
	p := &player{t: t, tab: start(t, 1366, 768)}
	p.do(chromedp.Navigate(server.URL + "/play/#lab=raft"))
	p.until(find("html[data-ready], #notice p"))
	require.Contains(t, p.text("#notice p"), "could not build this playground")
	require.Equal(t, "raft.go:7: <b> is undefined", p.text("#notice pre"))
	p.enter("button.language")
	require.Contains(t, p.text("#notice p"), "未能构建")
	p.shoot("failed-build")
}
