package play

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"encoding/base64"
	"io"
	"net/url"
	"strings"
	"time"

	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play/catalog"
)

// The limits of a case.
const (
	MostActions = 1000
	MostBytes   = 256 << 10
	MostInLink  = 16 << 10 // characters
)

// These mark the cases of playgrounds.
const (
	Area = "play/" // begins their names: play/LAB/SETUP

	// Package is part of the stored format of cases and links. It names no folder.
	Package = "./main/internal/play"
)

// delaySize names the size with which a case of the user's own Raft notes a faster network.
const delaySize = "delay_ms"

// A record is a case of a playground.
type record struct {
	script
	until   time.Duration
	digest  string // "" if it is not known
	release int    // of the library that gave that digest
}

// text returns the case's file. check names what has failed, if anything has.
func (r record) text(check string) string {
	c := &shrink.Case{Suite: Area + r.lab.ID, Scenario: r.setup.ID, Seed: r.seed,
		Package: Package, Test: "play", Check: cmp.Or(check, "all"),
		Digest: r.digest, Release: r.release, Plan: sim.Plan{Played: true, Until: r.until}}
	if r.delay > 0 {
		c.Sizes = map[string]int{delaySize: int(r.delay.Milliseconds())}
	}
	for _, a := range r.actions {
		c.Ops = append(c.Ops, a.operation())
	}
	var b strings.Builder
	_, _ = c.WriteTo(&b) // neither the builder nor these values fail
	return b.String()
}

// read reads a case's file, and checks all that can be checked without running it.
func read(labs []*catalog.Lab, text string) (r record, wrong *Text) {
	if len(text) > MostBytes {
		return r, tooLarge()
	}
	c, err := shrink.Load(strings.NewReader(text))
	if err != nil {
		return r, Say("play.error.case", "why", clip(err.Error(), 200))
	}
	lab, ok := strings.CutPrefix(c.Suite, Area)
	if !ok || !c.Played || len(c.Faults) > 0 || c.Nodes != 0 {
		return r, Say("play.error.foreign")
	}
	r.script, wrong = choose(labs, lab, c.Scenario, c.Seed)
	if wrong != nil {
		return r, wrong
	}
	for name, ms := range c.Sizes {
		if r.lab != catalog.OwnRaft || name != delaySize || ms >= int(r.lab.Delay.Milliseconds()) {
			return r, Say("play.error.foreign")
		}
		r.delay = time.Duration(ms) * time.Millisecond
	}
	r.until = c.Until
	r.digest = c.Digest
	r.release = c.Release
	if r.until > r.lab.End()+tick {
		return r, Say("play.error.long", "most", r.lab.End())
	}
	if len(c.Ops) > MostActions {
		return r, Say("play.error.many", "most", MostActions)
	}
	controls := r.lab.Offers(r.setup)
	for _, op := range sim.InOrder(c.Ops) {
		a, wrong := actionOf(op)
		if wrong == nil {
			wrong = a.checkInCase(controls, max(r.setup.Begin, tick), r.until)
		}
		if wrong != nil {
			return r, inAction(a, wrong)
		}
		r.actions = append(r.actions, a)
	}
	return r, nil
}

// SetupOf returns the setup of a case, or what is wrong with the case.
func SetupOf(labs []*catalog.Lab, text string) (*catalog.Setup, *Text) {
	r, wrong := read(labs, text)
	return r.setup, wrong
}

func (a *Action) checkInCase(controls []catalog.Control, begin, until time.Duration) *Text {
	c, wrong := a.check(controls)
	switch {
	case wrong != nil:
		return wrong
	case c.Query:
		return Say("play.error.op", "op", a.Op)
	case a.At < begin || a.At >= until:
		return Say("play.error.time", "begin", begin, "until", until)
	}
	return nil
}

// inAction adds to an error which action of a case it is about.
func inAction(a Action, wrong *Text) *Text {
	return Say("play.error.action", "op", short(a.Op), "at", trace.Stamp(a.At), "why", wrong)
}

func tooLarge() *Text { return Say("play.error.large", "kb", MostBytes>>10) }

// choose returns a script without actions.
func choose(labs []*catalog.Lab, lab, setup string, seed int64) (script, *Text) {
	for _, l := range labs {
		if s := l.Setup(setup); l.ID == lab && s != nil {
			if s.Challenge() || seed == 0 {
				seed = cmp.Or(s.Seed, 1)
			}
			return script{lab: l, setup: s, seed: seed}, nil
		}
	}
	return script{}, Say("play.error.lab", "lab", short(lab+"/"+setup))
}

// linkVersion is the first character of a link.
const linkVersion = "1"

// Link returns a case's file in a form for URLs, "" if that is too long. It is deflated, with a
// checksum (RFC 1950), and encoded as in RFC 4648, §5.
func Link(text string) string {
	var b bytes.Buffer
	w, _ := zlib.NewWriterLevel(&b, zlib.BestCompression) // a valid level
	_, _ = io.WriteString(w, text)                        // a buffer does not fail
	_ = w.Close()
	link := linkVersion + base64.RawURLEncoding.EncodeToString(b.Bytes())
	if len(link) > MostInLink {
		return ""
	}
	return link
}

// Unlink is the reverse of [Link]. It also takes a whole URL of the page.
func Unlink(link string) (text string, wrong *Text) {
	if _, fragment, ok := strings.Cut(link, "#"); ok {
		values, _ := url.ParseQuery(fragment) // it returns what it could read
		link = values.Get("case")
	}
	link = strings.TrimSpace(link)
	encoded, known := strings.CutPrefix(link, linkVersion)
	switch {
	case len(link) > MostInLink:
		return "", Say("play.error.link.long", "most", MostInLink)
	case !known && link != "" && '2' <= link[0] && link[0] <= '9':
		return "", Say("play.error.link.newer")
	}
	r, err := zlib.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(encoded)))
	var b []byte
	if err == nil {
		b, err = io.ReadAll(io.LimitReader(r, MostBytes+1))
	}
	switch {
	case err != nil || !known:
		return "", Say("play.error.link")
	case len(b) > MostBytes:
		return "", tooLarge()
	}
	return string(b), nil
}
