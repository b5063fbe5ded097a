package lab1

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
)

// A clue is something that a process has done, and that may explain a failure.
type clue struct {
	system.Action                  // without a process, text is a whole sentence about the job
	text          contract.Message // what the process does
	fact          contract.Fact    // for hints; may be zero
	input         string           // the file of the map task that it is about, if that is known

	// quote adds the lines that have decided it, if they are not just that of its step.
	quote func(*quoter)

	inStory  bool // the story has it already. It gets the others if they explain the failure.
	located  bool // text names the line of the step
	answered bool // text names the call or the reply that it follows
	fatal    bool // the process is killed
	isState  bool // it says where a worker is at the verdict
}

// predicate returns the clue without its process.
func (c clue) predicate() contract.Message {
	if c.located || c.Step.Line().File == "" {
		return c.text
	}
	return contract.Say("%s (%v)", c.text, c.Step.Line())
}

// sentence returns the clue with its process.
func (c clue) sentence() contract.Message {
	if c.By == nil {
		return c.text
	}
	return contract.Join(" ", contract.Verbatim(c.By.Name), c.predicate())
}

// blame reports a violation with its clues, the most telling first. course says whether the
// course's test makes this check. Every check of the suite fails through blame, so that its report
// names a worker, the time and the reply that it had, tells that in its story, and quotes lines.
func (j *job) blame(check sim.Check, course bool, text contract.Message, clues ...clue) {
	clues = j.choose(clues)
	tells := !j.blamed.Swap(true) && j.Traced() // what fails later is a consequence
	b := sim.Breach{Course: course}
	if course {
		check = check.Citing(lab)
	}
	calls := newCallLog(j.system.Calls())
	rows := []contract.Message{text}
	var replies []system.Call
	for _, c := range clues {
		b.Finding = cmp.Or(b.Finding, c.fact.Name)
		row := c.sentence()
		if c.By != nil {
			row = contract.Say("at %s, %s", trace.Stamp(c.At), row)
		}
		rows = append(rows, row)
		if r := calls.behind(c); r != nil && !slices.Contains(replies, *r) {
			replies = append(replies, *r)
			if len(replies) == 1 {
				rows = append(rows, contract.Say("its %s was answered at %s: %.200s", r.Name(),
					trace.Stamp(r.Answered), r.Reply))
			}
		}
	}
	b.What = j.relative(contract.Join("\n", rows...))
	if tells {
		for _, r := range replies {
			j.addToStory(j.coordinator.Name(), r.Answered,
				contract.Say("answers %s of %s: %s", r.Name(), r.By.Name, r.Reply))
		}
		for _, c := range clues {
			j.show(c)
		}
		b.Quotes = j.quotes(calls, clues)
	}
	if len(b.Quotes) > 0 {
		b.Server = b.Quotes[0].Node
	}
	j.FailWith(check, b)
}

// choose returns the clues that a report has room for. It leaves out repetitions, and adds where a
// worker is if no clue is about one.
func (j *job) choose(clues []clue) (chosen []clue) {
	const most = 2 // beside those about the job, and the workers' states
	room := most
	for _, c := range clues {
		if c.By != nil && slices.ContainsFunc(chosen, func(o clue) bool {
			return o.Action == c.Action || c.isState && c.Step.Op == system.Exiting &&
				o.Step == c.Step
		}) {
			continue
		} else if c.isState || c.By == nil {
			chosen = append(chosen, c)
		} else if room--; room >= 0 {
			chosen = append(chosen, c)
		}
	}
	if !slices.ContainsFunc(chosen, func(c clue) bool { return j.isWorker(c.By) }) {
		states := j.workerStates()
		chosen = append(chosen, states[:min(1, len(states))]...)
	}
	return chosen
}

func (j *job) isWorker(p *system.Process) bool {
	return p != nil &&
		p.Name != j.coordinator.Name()
}

// show gives a clue to the hints and to the story.
func (j *job) show(c clue) {
	if c.fact.Name != "" { // without a node, so that the findings keep their order
		words := j.relative(c.sentence())
		j.Record(sim.Event{Kind: trace.Shown, Text: trace.Found + c.fact.Name, N: uint64(c.At),
			State: words.String(), Words: &words, Finding: c.fact.Name})
	}
	if c.By != nil && !c.inStory {
		j.addToStory(c.By.Name, c.At, c.predicate())
	}
}

// addToStory adds something that has happened at a time to the story, before a fault of that
// instant.
func (j *job) addToStory(who string, at time.Duration, text contract.Message) {
	text = j.relative(text)
	j.Record(sim.Event{Kind: trace.Shown, Node: who, Text: trace.Steered, N: uint64(at),
		State: text.String(), Words: &text})
}

// relative shortens the names of the workers' files among the values of a message.
func (j *job) relative(m contract.Message) contract.Message {
	m.Text = strings.ReplaceAll(m.Text, j.workDir+"/", "")
	m.Args = slices.Clone(m.Args)
	for i, arg := range m.Args {
		m.Args[i] = j.relative(arg)
	}
	return m
}
