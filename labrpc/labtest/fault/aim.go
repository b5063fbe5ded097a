package fault

import (
	"errors"
	"fmt"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// An Aim is a fault whose machines, and perhaps whose time, are chosen while the run goes on: "the
// leader, between a commit and its answer". Each strike is an ordinary [Fault], which is saved,
// replayed and shrunk like any other.
type Aim struct {
	// Fault is what strikes, without its machines. At is the earliest time, and For is the duration
	// of each strike. A fault of [KindCut] has "*" as From or as To, for the other servers.
	Fault Fault
	// Whom is a role, such as [RoleLeader], or the name of a machine, which may end in *. If
	// nobody has the role when the fault is due, the fault waits. If several have it, the seed
	// chooses. Several roles or names are joined by +.
	Whom string
	// On is the event that the fault waits for, such as [EventElection], or the name of an RPC,
	// whose request then is the event. It may be empty.
	On string
	// Every is the time from one strike to the next, or with an event the least such time. Zero
	// means that the fault strikes once.
	Every time.Duration
	// Until, if not zero, is the time at which the last strike ends, at the latest.
	Until time.Duration
	// Between makes a partition separate the roles and names of Whom from each other, and not
	// from the other servers.
	Between bool
	// Name is what reports call the aim, such as "crash=leader@commit".
	Name string
}

// The roles and the event that a suite need not declare. A group of servers consists of the
// machines whose names differ only in their final digits.
const (
	RoleAny      = "any"      // one server
	RoleMinority = "minority" // just under half of a group
	RoleMajority = "majority" // just over half of a group
	RoleClient   = "client"   // one client that is making requests

	// These exist in suites that say who leads.
	RoleLeader    = "leader"   // the leader of a group
	RoleFollower  = "follower" // another server of a leader's group
	EventElection = "election" // another server has become the leader of a group
)

// Whoms returns the roles and names in a.Whom.
func (a Aim) Whoms() []string { return strings.Split(a.Whom, "+") }

// IsOnRPC reports whether the event of a is an RPC.
func (a Aim) IsOnRPC() bool { return token.IsExported(a.On) }

// Against returns one strike of a, at the given victims. others are the remaining servers. If
// there are none, a partition or a cut separates the victims from each other. ok is false if that
// leaves nobody to be separated from.
func (a Aim) Against(victims, others []string) (f Fault, ok bool) {
	f = a.Fault
	f.At = 0
	groups := [][]string{victims, others}
	if len(others) == 0 {
		groups, others = slices.Collect(slices.Chunk(victims, 1)), victims
	}
	switch {
	case f.Kind == KindPartition:
		f.Groups = groups
	case f.Kind == KindCut && len(f.From) > 0:
		f.From, f.To = others, victims
	case f.Kind == KindCut:
		f.From, f.To = victims, others
	default:
		f.Nodes = victims
		return f, true
	}
	return f, len(groups) > 1
}

// The limits and the default of the times in an aim's notation.
const (
	shortestPeriod = 10 * time.Millisecond
	longestTime    = time.Hour
	// defaultDuration leaves time for an election.
	defaultDuration = 1500 * time.Millisecond
)

// aimTimesHelp describes the times in an aim's notation.
const aimTimesHelp = `  (nothing)          as soon as possible, and for as long as added faults last
  @2s                at this time, for 1.5s
  @1s..4s  @1s..     from the first time to the second, or to the end
  @EVENT             at the first such event, for 1.5s
  @EVENT..+3s        the same for 3s
  @RequestVote       when it has just got, or else sent, a request of this RPC
  /2s                this often, for half of that time; also after a time, as in @1s..9s/2s`

// parseAim parses a setting such as "isolate=leader@1s..4s", which has been split at the sign =.
func parseAim(what, value string) (Aim, error) {
	aim := Aim{Name: what + "=" + value}
	value, period := cutPeriod(value)
	whom, when, hasTime := strings.Cut(value, "@")
	if e, _ := findEffect(what); isNumeric(whom) && e.fault.Kind == KindLink && what == e.name {
		what, whom = what+":"+whom, "*" // The setting is like drop=30%@1s..4s.
	}
	if name, amount, found := strings.Cut(whom, ":"); found {
		return aim, fmt.Errorf("an amount comes first, as in %s:%s=%s", what, amount, name)
	}
	if whom == "" || isNumeric(whom) {
		return aim, fmt.Errorf("%s needs a name or a role, as in %[1]s=%s@2s", what, RoleAny)
	}

	var err error
	if aim.Fault, err = parseEffect(what); err != nil {
		return aim, err
	}
	aim.Whom, aim.Fault.Method = cutMethod(whom)
	aim.Between = what == cutEffect
	if slices.Contains(aim.Whoms(), "") || aim.Between && len(aim.Whoms()) < 2 {
		return aim, fmt.Errorf("+ joins names or roles, as in %s=leader+follower", what)
	}
	if method := aim.Fault.Method; method != "" && !aim.Fault.AffectsMessages() {
		return aim, fmt.Errorf("%s affects no messages, so it can't be aimed at an RPC. To "+
			"strike when one arrives, write %[1]s=%s@%s", what, aim.Whom, method)
	}
	if period != "" {
		if aim.Every, err = parseTime("a period", period, shortestPeriod); err != nil {
			return aim, err
		}
		aim.Fault.For = aim.Every / 2
	} else if hasTime {
		aim.Fault.For = defaultDuration
	}
	if aim.Fault.Instant() {
		aim.Fault.For = 0
	}
	if hasTime {
		if err := aim.setTimes(when); err != nil {
			return aim, err
		}
	}
	if aim.Every > 0 && aim.Fault.For >= aim.Every {
		return aim, errors.New("a fault must be shorter than its period")
	}
	sample, _ := aim.Against(aim.Whoms(), []string{"*"})
	return aim, sample.Check()
}

// cutMethod splits "leader.Raft.AppendEntries" into "leader" and "Raft.AppendEntries". The name of
// an RPC begins with a capital letter.
func cutMethod(whom string) (rest, method string) {
	at := regexp.MustCompile(`\.\p{Lu}`).FindStringIndex(whom)
	if at == nil {
		return whom, ""
	}
	return whom[:at[0]], whom[at[0]+1:]
}

// cutPeriod splits "kv/1/2s" into "kv/1" and "2s". Names have slashes too, but no unit of time.
func cutPeriod(value string) (rest, period string) {
	rest, last, hasSlash := strings.CutLast(value, "/")
	hasUnit := strings.ContainsFunc(last, unicode.IsLetter)
	if !hasSlash || !isNumeric(last) || !hasUnit || strings.Contains(last, "@") {
		return value, ""
	}
	return rest, last
}

// isNumeric reports whether text begins like a number, and so is no name.
func isNumeric(text string) bool {
	return text != "" && strings.ContainsRune("0123456789.+-", rune(text[0]))
}

// setTimes parses the text after the sign @: a time or an event, and perhaps an end.
func (a *Aim) setTimes(when string) error {
	start, end, hasEnd := strings.Cut(when, "..")
	var err error
	switch {
	case start == "":
		return errors.New("@ needs a time such as 2s, or an event")
	case isNumeric(start):
		a.Fault.At, err = parseTime("@", start, 0)
	default:
		a.On = start
	}
	if err != nil || !hasEnd {
		return err
	}

	duration, isRelative := strings.CutPrefix(end, "+")
	switch {
	case end == "" && a.Every > 0: // The strikes go on to the end in any case.
	case end == "":
		a.Fault.For = 0
	case isRelative:
		a.Fault.For, err = parseTime("..+", duration, time.Millisecond)
	case a.On != "":
		return fmt.Errorf("an event has no fixed time; for a duration, write @%s..+%s", a.On, end)
	default:
		a.Until, err = parseTime(start+"..", end, a.Fault.At+time.Millisecond)
		if a.Every == 0 {
			a.Fault.For = a.Until - a.Fault.At
		}
	}
	return err
}

// parseTime parses a duration such as "50ms". subject is what an error calls it.
func parseTime(subject, text string, minimum time.Duration) (time.Duration, error) {
	duration, err := time.ParseDuration(text)
	if err != nil || duration < minimum || duration > longestTime {
		return 0, fmt.Errorf("%s takes a time from %v to 1h, not %q", subject, minimum, text)
	}
	return duration, nil
}

// Aims returns the settings in a.Aimed.
func (a Added) Aims() (aims []Aim) {
	for _, setting := range splitList(a.Aimed) {
		what, value, _ := strings.Cut(setting, "=")
		// Only a caller that bypasses Set can supply an invalid setting.
		if aim, err := parseAim(what, value); err == nil {
			aims = append(aims, aim)
		}
	}
	return aims
}

// addAim appends a setting to a.Aimed.
func (a *Added) addAim(what, value string) error {
	aim, err := parseAim(what, value)
	if err != nil {
		return err
	}
	settings := splitList(a.Aimed)
	if slices.Contains(settings, aim.Name) {
		return fmt.Errorf("%s is given twice", aim.Name)
	}
	a.Aimed = strings.Join(append(settings, aim.Name), ",")
	return nil
}

// AimHelp describes the notation of aimed faults. It lists the kinds of faults for which takes
// returns true, followed by targets, which has a heading and lines for the names, roles and events.
func AimHelp(takes func(Fault) bool, targets string) string {
	lines := []string{"  Aim a fault with WHAT=WHOM and a time, as in crash=any@2s. WHAT is:"}
	for _, e := range effects {
		name := e.name
		if e.amount != "" {
			name += ":" + e.amount
		}
		if sample, _ := parseEffect(name); takes(sample) {
			lines = append(lines, fmt.Sprintf("  %-18s %s", name, e.doc))
		}
	}
	lines = append(lines,
		"  A fault of the network may be for one RPC, as in drop:100%=*.RequestVote.",
		"  + joins several victims, as in partition=leader+follower.",
		"  The amount after a colon is optional. The time is one of:",
		aimTimesHelp, targets)
	return strings.Join(lines, "\n")
}
