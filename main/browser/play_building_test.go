package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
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
			p.until(fmt.Sprintf("byId('step').innerText === %q", step))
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

// TestPlayFailedBuild starts lab play -code on a Raft that does not compile, and mends it.
func TestPlayFailedBuild(t *testing.T) {
	dir := buggyRaft(t)
	file := filepath.Join(dir, "src/raft/raft.go")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, "%s\nvar _ = nowhere\n", text), 0o644))
	p := &player{t: t, tab: start(t, 1366, 768)}
	p.do(chromedp.Navigate(labPlay(t, "-code", dir)))
	p.until(find("html[data-ready], #notice p"))
	require.Contains(t, p.text("#notice p"), "could not build this playground")
	require.Regexp(t, `raft\.go:\d+.*undefined: nowhere`, p.text("#notice pre"))
	p.enter("button.language")
	require.Contains(t, p.text("#notice p"), "未能构建")
	p.shoot("failed-build")

	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, "%s\n// mended\n", text), 0o644))
	p.do(chromedp.Reload())
	p.until(find("html[data-ready], #notice p"))
	require.Empty(t, p.text("#notice"))
	require.True(t, eval[bool](t, p.tab,
		"Object.values(session.site.code).some(text => text.includes('// mended'))"))
}
