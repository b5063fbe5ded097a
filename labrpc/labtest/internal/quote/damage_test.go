package quote

import (
	"flag"
	"math/rand/v2"
	"regexp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

var damageRounds = flag.Int("damage", 300, "how many damaged copies of each journal to explain")

// explainDamaged explains every prefix and suffix of the run's journal, and randomly damaged
// copies of it, also for other failures than f. Nothing recovers from a panic in a rule, so the
// rules must cope with any journal.
func (r *run) explainDamaged(f Failure) {
	for i := range r.steps {
		r.explain(r.steps[:i], f)
		r.explain(r.steps[i:], f)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range *damageRounds {
		steps := damage(r.steps, random)
		r.explain(steps, f)
		r.explain(steps, randomFailure(r.steps, random))
	}
}

// damage returns a copy of steps in which a few are missing, swapped, or attributed wrongly.
func damage(steps []stalls.Step, random *rand.Rand) []stalls.Step {
	steps = slices.Clone(steps)
	for range random.IntN(min(len(steps), 8)) {
		i := random.IntN(len(steps))
		a, b := &steps[i], &steps[random.IntN(len(steps))]
		switch choice := random.IntN(7); {
		case choice == 0:
			*a, *b = *b, *a
		case choice == 1 || a.Note == nil || b.Note == nil:
			steps = slices.Delete(steps, i, i+1)
		case choice == 2:
			a.Note = b.Note
		case choice == 3:
			a.Prev = b.Seq
		case choice == 4:
			a.Task, a.Owner = b.Task, b.Owner
		case choice == 5:
			a.AfterCrash = !a.AfterCrash
		default:
			a.InBoot = !a.InBoot
		}
	}
	return steps
}

// randomFailure returns a failure that names a random selection of what occurs in steps.
func randomFailure(steps []stalls.Step, random *rand.Rand) Failure {
	sometimes := func() bool { return random.IntN(4) == 0 }
	kinds := []contract.Kind{contract.Safety, contract.Liveness, contract.Space}
	f := Failure{Kind: kinds[random.IntN(len(kinds))]}
	s := steps[random.IntN(len(steps))]
	f.Task = s.Task
	if sometimes() {
		f.Act = fields(".")
	}
	if sometimes() {
		f.Item = regexp.MustCompile(".")
	}
	if sometimes() {
		f.Shards.Prefix, f.Shards.ShardOfKey = "g", func(string) int { return 0 }
	}
	if sometimes() {
		f.BlamedReturnAt = s.At
	}
	switch {
	case s.Message != nil && sometimes():
		f.SentRequest = s.Message
	case s.Message != nil:
		f.Server, f.Method = s.Message.To, s.Message.Method
	case sometimes():
		f.Server = s.Owner.Name
	case sometimes():
		f.Func = s.Func
	default:
		f.Channel = sometimes()
		f.Request = sometimes()
	}
	return f
}
