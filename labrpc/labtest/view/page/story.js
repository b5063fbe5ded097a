// The story: one line per event that matters, each a link to the event.
const story = (() => {
  const most = 400; // lines
  const words = {
    crash: 'crashes',
    restart: 'restarts',
    pause: 'is paused',
    resume: 'resumes',
  };

  // fromSuite converts a line that the run's suite has written.
  function fromSuite({ seq, who, text }) {
    const isSubject = lane => run.lanes[lane] === who || run.names[lane] === who;
    // The line belongs to the event itself, and not to what was shown after it.
    let i = Math.max(run.first, upTo(run.seq, seq) - 1);
    while (i > run.first && run.seq[i - 1] === seq && !isSubject(run.lane[i])) i--;
    if (who === 'BROKEN') return { i, look: 'bad', who: '', text: 'broken: ' + text };
    if (who === 'FAULT') return { i, look: 'fault', who: '', text };
    return { i, who: run.names[run.laneNamed(who)] ?? who, text };
  }

  // earlier returns the time of what an event tells in retrospect, if it does.
  const earlier = i => (run.call(i) ? `, at ${(run.call(i) / 1e9).toFixed(3)}s` : '');

  // faultLine returns the line for the beginning or end of a fault.
  const faultLine = (i, { begins, text }) =>
    begins ? { i, weight: 3, look: 'fault', text } : { i, weight: 1, text };

  const stopsByTime = Map.groupBy(faults.all.filter(faults.stopsNodes), fault => fault.From);

  // A fault that stops nodes is recorded twice: as the fault, and at each node. The fault says
  // more about how it begins, and the nodes about how it ends.
  function repeatsAnotherLine(i) {
    const change = faults.changeAt(i);
    if (change) return !change.begins && faults.stopsNodes(change.fault);
    if (run.kind(i) !== 'crash' && run.kind(i) !== 'pause') return false;
    return (stopsByTime.get(run.at[i]) ?? []).some(fault => fault.Lanes?.includes(run.lane[i]));
  }

  // The suites of raft and kvraft also log their partitions, which have better lines as faults.
  const repeatsPartition = /^(connected|partition): \[/;

  // commonLines returns the lines that need no knowledge of the lab.
  function commonLines() {
    const lines = [];
    const started = new Set();
    for (let i = 0; i < run.n; i++) {
      const kind = run.kind(i),
        text = run.text(i);
      const own = run.isShown(i) && typeof run.state(i) === 'string' ? run.state(i) : ''; // injected by the scenario itself
      const change = faults.changeAt(i);
      if (repeatsAnotherLine(i)) continue;
      if (change) lines.push(faultLine(i, change));
      else if (kind === 'note' && !repeatsPartition.test(text)) lines.push({ i, weight: 2, text });
      else if (kind === 'disk') lines.push({ i, weight: 3, look: 'fault', text });
      else if (own && text === 'steered') lines.push({ i, weight: 3, text: own + earlier(i) });
      else if (kind === 'crash' && text.startsWith('exits: ')) lines.push({ i, weight: 1, text });
      else if (kind === 'start' && !started.has(run.lane[i])) started.add(run.lane[i]);
      else if (words[kind] || kind === 'start') {
        const stops = kind === 'crash' || kind === 'pause';
        lines.push({
          i,
          weight: stops ? 3 : 2,
          look: stops ? 'fault' : '',
          text: words[kind] || words.restart,
        });
      }
    }
    return lines;
  }

  // shorten drops lines if there are too many. Those just before the violation stay. Of the
  // others, the lightest go first, and among equals the earliest.
  function shorten(lines) {
    const latest = lines.filter(l => l.i <= run.broke).slice(-30);
    const byWeight = lines.toSorted((a, b) => b.weight - a.weight || b.i - a.i);
    const kept = new Set([...latest, ...byWeight.slice(0, most)]);
    return lines.filter(l => kept.has(l));
  }

  // tell collects the lines.
  function tell() {
    const ofLenses = lenses.filter(l => l.sees() && l.story).flatMap(l => l.story());
    const lines = [...ofLenses, ...commonLines()];
    // Just before a violation, the suite's lines add the events that have no line yet.
    const key = line => `${run.seq[line.i]} ${run.lane[line.i]}`;
    const covered = new Set(lines.map(key));
    for (const line of run.leadUp.map(fromSuite))
      if (!covered.has(key(line)) && !repeatsAnotherLine(line.i))
        lines.push({ ...line, weight: 5 });
    if (run.broke >= 0) {
      const text = 'broken: ' + run.footer.check;
      lines.push({ i: run.broke, weight: 9, look: 'bad', who: '', text });
    }
    return shorten(lines.filter(l => l.i >= run.first).sort((a, b) => a.i - b.i));
  }

  const lines = run.told.length ? run.told.map(fromSuite) : tell();
  const panel = document.querySelector('#story > div');
  const rows = lines.map(line => {
    const who = line.who ?? run.names[run.lane[line.i]] ?? '';
    return element(
      'a',
      {
        href: run.address(line.i),
        class: line.look || null,
        onclick: e => {
          e.preventDefault();
          choose(line.i);
        },
      },
      element('time', {}, (run.at[line.i] / 1e9).toFixed(3) + 's'),
      element('span', { title: line.text }, who && [element('b', {}, who), ' '], line.text),
    );
  });
  panel.append(
    rows.length
      ? element('ol', {}, ...rows.map(row => element('li', {}, row)))
      : element('p', { 'data-say': 'view.story.empty' }),
  );

  // mark highlights the last line that is not after the selected event.
  function mark(i) {
    const k =
      upTo(
        lines.map(l => l.i),
        i,
      ) - 1;
    rows.forEach((row, at) => {
      if (at === k) row.setAttribute('aria-current', 'true');
      else row.removeAttribute('aria-current');
    });
    if (k < 0) return;
    const { offsetTop: top, offsetHeight: height } = rows[k];
    if (top >= panel.scrollTop && top + height <= panel.scrollTop + panel.clientHeight) return;
    // A violation goes to the bottom, below what led to it.
    const above = i === run.broke ? panel.clientHeight - height - 4 : panel.clientHeight / 3;
    panel.scrollTop = top - above;
  }
  new ResizeObserver(() => mark(view.sel)).observe(panel);

  // step returns the event of the next or the previous line, or -1.
  function step(i, by) {
    const line = by > 0 ? lines.find(l => l.i > i) : lines.findLast(l => l.i < i);
    return line ? line.i : -1;
  }

  // A scenario often restarts a node at once only to change its settings.
  const reboots = new Set(run.bands.filter(b => b.Down && b.From === b.To).map(b => b.fromRow));

  // opening is the event to show first: where the run broke, or else its first real fault.
  const opening = (run.broke >= run.first && run.broke >= 0 && { i: run.broke }) ||
    lines.find(l => l.look && !reboots.has(l.i)) ||
    lines.find(l => l.look) ||
    lines[0] || { i: run.first };
  return { lines, mark, step, opening: opening.i };
})();
