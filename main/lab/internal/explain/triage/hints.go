package triage

import (
	"context"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// Values of [Explainer.HintLevel]. Each level includes the levels below it.
const (
	hintLevelNone     = iota
	hintLevelSymptom  // explain what went wrong
	hintLevelRule     // name the rule of the paper that was violated
	hintLevelMistakes // name the likely mistakes in the code
)

// addHints adds the hints up to e.HintLevel to a failure of scenario.
func (e *Explainer) addHints(ctx context.Context, scenario testbin.Scenario, f *runner.Failure) {
	if e.HintLevel == hintLevelNone {
		return
	}
	guide, err := e.guideFor(ctx, scenario.Suite)
	if err != nil {
		e.addHintField(f, "hint.hint", err)
		return
	}
	hint := guide.Book.HintFor(f.FirstCheck())
	if hint == nil {
		return
	}

	if e.HintLevel >= hintLevelSymptom {
		e.addHintField(f, "hint.broke", hint.Explanation)
	}
	if e.HintLevel >= hintLevelRule {
		e.addHintField(f, "hint.rule", hint.Rule)
	}
	if e.HintLevel >= hintLevelMistakes {
		e.addLikelyMistakes(guide, scenario, f)
	}
	if e.Lang == words.Chinese {
		// Disclose that a language model translated the hints.
		e.addHintField(f, "hint.note", words.ModelMade(e.Lang))
	}
}

// addLikelyMistakes adds the mistakes that could explain a failure. The likeliest mistake also
// gets a command that demonstrates it in a deliberately broken copy of our solution.
func (e *Explainer) addLikelyMistakes(guide *Guide, scenario testbin.Scenario, f *runner.Failure) {
	guesses := guide.LikelyMistakes(f)
	if len(guesses) == 0 {
		e.addHintField(f, "hint.hint", hints.Texts.Say(e.Lang, "hint.none"))
		return
	}

	likeliest := guesses[0]
	e.addMistake(f, "hint.usually", likeliest)
	if command := guide.exampleCommand(likeliest.Mistake, scenario); command != "" {
		f.Hints = append(f.Hints,
			contract.NewField(runner.HintCommandLabel, contract.Verbatim(command)))
	}
	for _, guess := range guesses[1:] {
		e.addMistake(f, "hint.or", guess)
	}
}

// addMistake adds a possible mistake and the evidence for it. The evidence is either an event in
// the trace, or an excerpt from the failure's report. labelKey is as in addHintField.
func (e *Explainer) addMistake(f *runner.Failure, labelKey string, guess hints.Guess) {
	e.addHintField(f, labelKey, guess.Text)
	if guess.Finding != nil {
		e.addHintField(f, "hint.seen", describeFinding(*guess.Finding))
		return
	}

	const maxExcerptColumns = 70 // The report above the hints has the full text.
	excerpt := trace.Printable(guess.Excerpt.In(zh.For(e.Lang)))
	excerpt = screen.Truncate(excerpt, maxExcerptColumns)
	e.addHintField(f, "hint.seen", hints.Texts.Say(e.Lang, "hint.reported", "text", excerpt))
}

// addHintField appends a labelled field to a failure's hints. labelKey is the key of the label in
// [hints.Texts], and text is a string, an error or a [contract.Message].
func (e *Explainer) addHintField(f *runner.Failure, labelKey string, text any) {
	label := contract.Label(hints.Texts.Say(e.Lang, labelKey))
	f.Hints = append(f.Hints, contract.NewField(label, contract.Say("%s", text)))
}
