//go:build !part || part_mr

package playgrounds

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr"
	"6.824/mr/tasks"
)

// Limits on how much of a job is sent to the browser.
const (
	maxTopWords   = 5  // number of words per task
	maxLabelRunes = 40 // length of a word, or of the excerpt from a map task's input
)

// A jobPicture tracks the progress of a word count job. Its exported fields are the JSON for the
// script labs/mr.js, which calls map tasks "pages" and reduce tasks "piles".
type jobPicture struct {
	MapTasks    []*taskView `json:"pages"`
	ReduceTasks []*taskView `json:"piles"`

	files fileCopies // the workers' intermediate files
}

// A taskView describes a map or reduce task. The words of a map task are known once it is done,
// and the words of a reduce task once it is assigned.
type taskView struct {
	Excerpt     string         `json:"text,omitempty"` // the start of a map task's input
	Attempts    []*attemptView `json:"attempts,omitempty"`
	IsDone      bool           `json:"done"`
	TopWords    []wordView     `json:"top,omitempty"`     // the most frequent words
	NumDistinct int            `json:"different"`         // number of distinct words
	Sources     []int          `json:"sources,omitempty"` // the map tasks that feed a reduce task

	words []wordView // all words, most frequent first
}

// An attemptView describes one worker's attempt at a task.
type attemptView struct {
	Node      string        `json:"node"`
	StartTime time.Duration `json:"since"`
	State     attemptState  `json:"state"`

	task tasks.ID
	id   tasks.Attempt
}

// An attemptState says whether an attempt is running, or how it ended.
type attemptState string

const (
	attemptRunning   attemptState = "busy"
	attemptSucceeded attemptState = "done"
	attemptCrashed   attemptState = "lost"
	attemptAbandoned attemptState = "void" // the worker left the task with no result accepted
)

// A wordView describes the occurrences of one word within a task.
type wordView struct {
	Label         string `json:"word"`            // the word, abbreviated if it is long
	Partition     int    `json:"pile"`            // the reduce task that is responsible for it
	PartialCounts []int  `json:"parts"`           // one count for each map task that has the word
	Total         string `json:"total,omitempty"` // the count in the job's output, once available

	wordCount // the complete word, and the sum of PartialCounts
}

// newJobPicture returns the picture of a job that has not started yet.
func newJobPicture(inputs []string, numReduceTasks int) *jobPicture {
	picture := &jobPicture{}
	for _, input := range inputs {
		picture.MapTasks = append(picture.MapTasks, &taskView{Excerpt: abbreviateLabel(input)})
	}
	for range numReduceTasks {
		picture.ReduceTasks = append(picture.ReduceTasks, &taskView{})
	}
	return picture
}

func abbreviateLabel(text string) string {
	if runes := []rune(text); len(runes) > maxLabelRunes {
		return string(runes[:maxLabelRunes]) + "…"
	}
	return text
}

// handleEvent updates the picture after an event of the simulation.
func (p *jobPicture) handleEvent(event sim.Event) {
	change, isChange := event.State.(mr.Change)
	switch {
	case isChange:
		p.applyChange(change, event.At)
	case event.Kind == trace.KindCrash:
		p.endAttempt(event.Node, attemptCrashed)
	case event.Kind == trace.KindSent && event.Method == "Coordinator.Ask":
		p.endAttempt(event.Node, attemptAbandoned) // the worker is asking for a new task
	}
}

// applyChange applies a change of a task's state reported by the coordinator.
func (p *jobPicture) applyChange(change mr.Change, now time.Duration) {
	isMap := change.ID.Phase == tasks.Map
	phaseTasks := p.ReduceTasks
	if isMap {
		phaseTasks = p.MapTasks
	}
	if change.ID.N >= len(phaseTasks) {
		return // a late report from the previous job
	}
	task := phaseTasks[change.ID.N]
	if change.What == "handed out" {
		p.startAttempt(task, change, now)
		return
	}

	// A reduce task is only complete when its output has been committed.
	mapFinished := isMap && change.What == "finished"
	isComplete := mapFinished || change.What == "committed"
	attempt := task.findAttempt(change.Attempt)
	if !isComplete || attempt == nil || task.IsDone {
		return
	}
	attempt.State = attemptSucceeded
	task.IsDone = true
	if mapFinished {
		task.setWords(p.readMapOutput(change.Worker))
	}
}

// startAttempt records that the coordinator assigned task to a worker.
func (p *jobPicture) startAttempt(task *taskView, change mr.Change, now time.Duration) {
	if attempt := task.findAttempt(change.Attempt); attempt != nil {
		attempt.State = attemptRunning // the assignment is repeated because its reply was lost
		return
	}

	node, _, _ := strings.Cut(change.Worker, ".") // a worker's name is NODE.INCARNATION
	p.endAttempt(node, attemptAbandoned)
	task.Attempts = append(task.Attempts, &attemptView{
		Node:      node,
		StartTime: now,
		State:     attemptRunning,
		task:      change.ID,
		id:        change.Attempt,
	})
	if change.ID.Phase == tasks.Reduce {
		p.collectReduceInput(change.ID.N)
	}
}

// endAttempt sets the final state of the attempt that is running on node, if there is one.
func (p *jobPicture) endAttempt(node string, state attemptState) {
	if attempt := p.runningAttempt(node); attempt != nil {
		attempt.State = state
	}
}

// runningAttempt returns the attempt that is running on node, or nil.
func (p *jobPicture) runningAttempt(node string) *attemptView {
	for _, phaseTasks := range [][]*taskView{p.MapTasks, p.ReduceTasks} {
		for _, task := range phaseTasks {
			for _, attempt := range task.Attempts {
				if attempt.Node == node && attempt.State == attemptRunning {
					return attempt
				}
			}
		}
	}
	return nil
}

// readMapOutput returns the words in worker's latest intermediate file.
func (p *jobPicture) readMapOutput(worker string) []wordView {
	var words []wordView
	for partition := range p.ReduceTasks {
		for _, entry := range p.files.countWords(worker, partition) {
			words = append(words, wordView{
				Label:         abbreviateLabel(entry.word),
				Partition:     partition,
				PartialCounts: []int{entry.count},
				wordCount:     entry,
			})
		}
	}
	return words
}

// collectReduceInput merges one partition of all map outputs, and stores the result in that
// partition's reduce task.
func (p *jobPicture) collectReduceInput(partition int) {
	var merged []wordView
	var sources []int
	indexInMerged := map[string]int{}
	for mapIndex, mapTask := range p.MapTasks {
		for _, entry := range mapTask.words {
			if entry.Partition != partition {
				continue
			}
			sources = append(sources, mapIndex)
			i, isKnown := indexInMerged[entry.word]
			if !isKnown {
				indexInMerged[entry.word] = len(merged)
				merged = append(merged, entry)
				continue
			}
			merged[i].PartialCounts = slices.Concat(merged[i].PartialCounts, entry.PartialCounts)
			merged[i].count += entry.count
		}
	}
	p.ReduceTasks[partition].Sources = slices.Compact(sources)
	p.ReduceTasks[partition].setWords(merged)
}

// withTotals returns a copy of the picture in which the top words of each reduce task have their
// totals from output, the job's sorted output lines.
func (p *jobPicture) withTotals(output []string) *jobPicture {
	result := &jobPicture{MapTasks: p.MapTasks}
	for _, original := range p.ReduceTasks {
		task := *original
		task.TopWords = slices.Clone(original.TopWords)
		for i, entry := range task.TopWords {
			task.TopWords[i].Total = lookUpCount(output, entry.word)
		}
		result.ReduceTasks = append(result.ReduceTasks, &task)
	}
	return result
}

// findAttempt returns the task's attempt with the given ID, or nil.
func (t *taskView) findAttempt(id tasks.Attempt) *attemptView {
	for _, attempt := range t.Attempts {
		if attempt.id == id {
			return attempt
		}
	}
	return nil
}

// setWords sorts words by descending count, and stores them in the task.
func (t *taskView) setWords(words []wordView) {
	slices.SortFunc(words, func(a, b wordView) int {
		return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.word, b.word))
	})
	t.words = words
	t.TopWords = words[:min(maxTopWords, len(words))]
	t.NumDistinct = len(words)
}
