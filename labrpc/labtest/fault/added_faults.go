package fault

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/words"
)

// Added describes the faults that a user adds to a scenario from the command line, as in
// "drop=30%,crash=1s,pauses". It implements [flag.Value], with the syntax that [AddedHelp]
// describes. The zero value adds no faults.
type Added struct {
	Drop      float64       // the percentage of messages that are lost
	Delay     time.Duration // the maximum delay of a message
	Partition time.Duration // the time from one partition to the next
	Crash     time.Duration // the time from one crash to the next
	For       time.Duration // the time by which all added faults end; 0 lets the suite decide
	// Generators is a comma-separated list of [Generator] names. It may include "swarm", which
	// stands for a random mix of generators.
	Generators string
	// CrashLeader is the setting "crash=leader". It is independent of Crash.
	CrashLeader bool
	// Aimed is a comma-separated list of aimed faults, such as "isolate=leader@1s..4s": see
	// [Added.Aims].
	Aimed string
	// Swept is the one setting that has a range or a list of values: see [Added.Points].
	Swept string
	// File names a file of faults: see [Added.WithFile].
	File string
	// Load is a time of the run until which the usual load lasts, at least.
	Load time.Duration
	// Control is the setting "drop=0%". It adds no fault, but the run has the same phases as one
	// with faults, so that the two can be compared.
	Control bool
}

// IsControl reports whether a has the setting "drop=0%", and no fault beside it.
func (a Added) IsControl() bool { return a == Added{For: a.For, Load: a.Load, Control: true} }

// swarmName is the name under which users add a [Swarm].
const swarmName = "swarm"

// fileSetting is the name of the setting that gives [Added.File].
const fileSetting = "file"

// CrashLeaderSetting is the setting that turns on [Added.CrashLeader].
const CrashLeaderSetting = "crash=leader"

// AddedHelp lists all settings of [Added], with a line for each.
func AddedHelp() string {
	return "Separate the faults by commas. Each lab takes only those that it must survive.\n" +
		AddedSettings(func(string) bool { return true }) + "\n" +
		AimHelp(func(Fault) bool { return true }, "  Each lab has its own names, roles and events.")
}

// AddedSettings lists the settings of [Added] that a lab takes, with a line for each. It calls
// takes with [CrashLeaderSetting], and with the name of each generator.
func AddedSettings(takes func(setting string) bool) string {
	var lines []string
	add := func(setting, doc string) {
		lines = append(lines, fmt.Sprintf("  %-18s %s", setting, doc))
	}
	add("drop=30%", "lose this share of the requests and replies; 0% gives a run to compare with")
	add("delay=50ms", "let each message take up to this long, which also reorders them")
	add("partition=2s", "split the servers this often, for half of that time")
	add("crash=1s", "crash a server this often, for half of that time")
	if takes(CrashLeaderSetting) {
		add(CrashLeaderSetting, "crash the leader every 3s, and restart it 1.5s later")
	}
	add(fileSetting+"=FILE", "add the faults of this file: lines like these, or JSON objects")
	add("for=10s", "end all added faults after this much virtual time, at the latest")
	add("load=30s", "keep the usual clients going until this time, at least")
	add("drop=0%..50%", "a sweep: run six values of one number, or a list such as 0%,10%,30%")
	add(swarmName, "a mix of some of the following faults, drawn from the seed")
	for _, g := range append(Generators(), OptionalGenerators()...) {
		if takes(g.Name) {
			add(g.Name, g.Doc)
		}
	}
	return strings.Join(lines, "\n")
}

// Named returns the names in a.Generators as a slice.
func (a Added) Named() []string { return splitList(a.Generators) }

// splitList returns the elements of a comma-separated list, which may be empty.
func splitList(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}

// IsZero reports whether a adds no fault. It ignores a.For, which only limits other faults.
func (a Added) IsZero() bool { return a == Added{For: a.For} }

// A timeSetting connects a duration in [Added] with its name on the command line.
type timeSetting struct {
	name    string
	value   *time.Duration
	minimum time.Duration
}

// timeSettings returns the settings whose values are durations. They point into a.
func (a *Added) timeSettings() []timeSetting {
	return []timeSetting{
		{name: "delay", value: &a.Delay, minimum: time.Millisecond},
		{name: "partition", value: &a.Partition, minimum: 10 * time.Millisecond},
		{name: "crash", value: &a.Crash, minimum: 10 * time.Millisecond},
		{name: "load", value: &a.Load, minimum: time.Nanosecond},
		{name: "for", value: &a.For, minimum: 10 * time.Millisecond},
	}
}

// Set parses text, such as "drop=30%,crash=1s", and adds its settings to a. An error includes the
// list of valid settings; [errors.Unwrap] returns it without that list.
func (a *Added) Set(text string) error {
	if err := a.setAll(text); err != nil {
		return fmt.Errorf("%w\n%s", err, AddedHelp())
	}
	return nil
}

// setAll applies each of the comma-separated settings in text.
func (a *Added) setAll(text string) error {
	for _, setting := range splitSettings(text) {
		var err error
		if _, values, _ := cutValues(setting); values != "" {
			err = a.setSwept(setting)
		} else {
			name, value, _ := strings.Cut(setting, "=")
			err = a.set(strings.TrimSpace(name), strings.TrimSpace(value))
		}
		if err != nil {
			return err
		}
	}
	if _, err := a.Points(); err != nil {
		return err
	}
	if a.IsZero() {
		return errors.New("it adds no fault")
	}
	return nil
}

// set applies one setting. value is empty if the setting is only a name.
func (a *Added) set(name, value string) error {
	switch {
	case name == fileSetting:
		return a.setFile(value)
	case value == "" && isFileName(name):
		return a.setFile(name)
	case name+"="+value == CrashLeaderSetting:
		return a.setCrashLeader()
	case isAim(name, value):
		return a.addAim(name, value)
	case name == "drop":
		return a.setDrop(value)
	}
	for _, setting := range a.timeSettings() {
		if setting.name == name {
			return setting.set(value)
		}
	}
	return a.addGenerator(name, value)
}

// isAim reports whether a setting is an aimed fault. Four names also have a plain form, whose value
// is only a number, as in crash=1s.
func isAim(name, value string) bool {
	_, isEffect := findEffect(name)
	hasPlainForm := slices.Contains([]string{"drop", "delay", "partition", "crash"}, name)
	isAmount := value == "" || isNumeric(value) || strings.HasSuffix(value, "%")
	isPlain := isAmount && !strings.ContainsAny(value, "@/:")
	return isEffect && !(hasPlainForm && isPlain)
}

// setCrashLeader applies [CrashLeaderSetting].
func (a *Added) setCrashLeader() error {
	if a.CrashLeader {
		return fmt.Errorf("%s is given twice", CrashLeaderSetting)
	}
	a.CrashLeader = true
	return nil
}

// setDrop parses a percentage such as "30%", and stores it in a.Drop.
func (a *Added) setDrop(value string) error {
	percent, err := parsePercent("drop", value)
	if err != nil {
		return err
	}
	if a.Drop != 0 || a.Control {
		return errors.New("drop is given twice")
	}
	a.Drop = percent
	a.Control = percent == 0
	return nil
}

// set parses a duration such as "50ms", and stores it. A setting may be given only once.
func (s timeSetting) set(value string) error {
	duration, err := parseTime(s.name, value, s.minimum)
	if err != nil {
		return err
	}
	if *s.value != 0 {
		return fmt.Errorf("%s is given twice", s.name)
	}
	*s.value = duration
	return nil
}

// addGenerator appends name to a.Generators. A generator takes no value.
func (a *Added) addGenerator(name, value string) error {
	if _, err := findGenerator(name); err != nil && name != swarmName {
		return a.unknownSetting(name)
	}
	if value != "" {
		return fmt.Errorf("%s takes no value", name)
	}
	if slices.Contains(a.Named(), name) {
		return fmt.Errorf("%s is given twice", name)
	}
	a.Generators = strings.Join(append(a.Named(), name), ",")
	return nil
}

// unknownSetting returns the error for a name that no setting has. It suggests the closest name.
func (a *Added) unknownSetting(name string) error {
	known := []string{"drop", swarmName}
	for _, setting := range a.timeSettings() {
		known = append(known, setting.name)
	}
	known = append(known, CrashLeaderSetting)
	for _, g := range append(Generators(), OptionalGenerators()...) {
		known = append(known, g.Name)
	}
	for _, e := range effects {
		known = append(known, e.name)
	}

	if strings.Contains(name, "@") {
		return fmt.Errorf("%q does not say what happens, as crash=%[1]s would", name)
	}
	near := words.Near(name, known)
	if len(near) == 0 {
		return fmt.Errorf("there is no fault %q", name)
	}
	return fmt.Errorf("there is no fault %q; did you mean %s?", name, near[0])
}

// String formats a in the syntax that [Added.Set] parses.
func (a Added) String() string {
	settings := a.Named()
	if a.Drop > 0 || a.Control {
		settings = append(settings, fmt.Sprintf("drop=%v%%", a.Drop))
	}
	for _, s := range a.timeSettings() {
		if *s.value > 0 {
			settings = append(settings, s.name+"="+s.value.String())
		}
	}
	if a.CrashLeader {
		settings = append(settings, CrashLeaderSetting)
	}
	settings = append(settings, splitList(a.Aimed)...)
	if a.Swept != "" {
		settings = append(settings, a.Swept)
	}
	if a.File != "" {
		settings = append(settings, fileSetting+"="+a.File)
	}
	return strings.Join(settings, ",")
}

// A Plain is a setting with a number that is not aimed, such as "drop=30%" or "crash=1s".
type Plain struct {
	Name  string        // the setting
	Kind  string        // of its faults
	Every time.Duration // the time from one fault to the next; 0 if there is only one, at once
	// Draw returns a fault for some of the nodes. ok is false if they are too few.
	Draw func(r *rand.Rand, nodes []string) (f Fault, ok bool)
}

// Plains returns the plain settings of a.
func (a Added) Plains() (all []Plain) {
	onLinks := func(c *labrpc.Conditions) func(*rand.Rand, []string) (Fault, bool) {
		return func(*rand.Rand, []string) (Fault, bool) {
			return Fault{Kind: KindLink, Nodes: []string{"*"}, Link: c}, true
		}
	}
	for _, p := range []Plain{
		{Added{Drop: a.Drop}.String(), KindLink, 0, onLinks(dropping(a.Drop))},
		{Added{Delay: a.Delay}.String(), KindLink, 0, onLinks(delaying(a.Delay))},
		{Added{Partition: a.Partition}.String(), KindPartition, a.Partition, a.drawPartition},
		{Added{Crash: a.Crash}.String(), KindCrash, a.Crash, a.drawCrash},
	} {
		if p.Name != "" {
			all = append(all, p)
		}
	}
	return all
}

// drawPartition returns a random split of nodes into two groups, which lasts for half of
// a.Partition.
func (a Added) drawPartition(r *rand.Rand, nodes []string) (f Fault, ok bool) {
	if len(nodes) < 2 {
		return Fault{}, false
	}
	side := sample(r, nodes, 1+r.IntN(len(nodes)/2))
	return Fault{For: a.Partition / 2, Kind: KindPartition,
		Groups: [][]string{side, without(nodes, side...)}}, true
}

// drawCrash returns a crash of a random node, which lasts for half of a.Crash.
func (a Added) drawCrash(r *rand.Rand, nodes []string) (f Fault, ok bool) {
	f = Fault{For: a.Crash / 2, Kind: KindCrash, Nodes: sample(r, nodes, 1), Mode: disk.Lose}
	return f, true
}

// DrawNamed draws faults from one generator of [Added.Named]. All faults end within span. For the
// name "swarm", the parameter swarm names the generators that [Swarm] mixes.
func DrawNamed(
	r *rand.Rand, name string, nodes []string, span time.Duration, swarm []string,
) Schedule {
	if name == swarmName {
		return Swarm(r, nodes, span, swarm...)
	}
	generator, err := findGenerator(name)
	if err != nil {
		return nil // Only a caller that bypasses Set can supply an unknown name.
	}
	return generator.Draw(r, nodes, span)
}
