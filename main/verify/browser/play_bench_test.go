package browser

import (
	"testing"
	"time"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
)

// BenchmarkPlay measures Raft's playground, with five servers, from a server on loopback.
func BenchmarkPlay(b *testing.B) {
	p := openPlay(b, "lab=raft&setup=free")
	b.Run("first-picture", func(b *testing.B) { // with an empty cache
		p := p.in(b)
		p.do(send(network.SetCacheDisabled, network.SetCacheDisabledParams{CacheDisabled: true}))
		for b.Loop() {
			b.StopTimer()
			p.do(chromedp.Navigate("about:blank"))
			b.StartTimer()
			p.do(chromedp.Navigate(p.page + "#lab=raft&setup=free"))
			p.until("document.documentElement.dataset.ready")
			drawn(b, p.tab)
		}
	})
	b.Run("speed-10", func(b *testing.B) { // with all that the page draws meanwhile
		p := p.in(b)
		p.click("#over")
		p.fill("#speed", "10")
		for b.Loop() {
			b.StopTimer()
			p.click("#over")
			p.click("#run")
			b.StartTimer()
			p.until("session.frame.now >= 30e9")
		}
		b.ReportMetric(30*float64(b.N)/b.Elapsed().Seconds(), "x-real-time")
	})
	b.Run("rewind-minute", func(b *testing.B) { // which runs the first minute again
		p := p.in(b)
		p.click("#over")
		for b.Loop() {
			b.StopTimer()
			p.goTo(2 * time.Minute)
			b.StartTimer()
			p.goTo(time.Minute)
			drawn(b, p.tab)
		}
	})
}
