// MapReduce: the tasks of a job and the workers that run them.
lenses.push(
  (() => {
    const lanes = statesOf(s => 'What' in s && 'Attempt' in s && s.ID && 'Phase' in s.ID);
    if (!lanes) return { name: 'Tasks', sees: () => false };
    const changes = lanes.flat().sort((a, b) => a - b);
    const laneOf = worker => {
      const whole = run.laneNamed(worker);
      return whole >= 0 ? whole : run.laneNamed(worker.replace(/\.\d+$/, ''));
    };
    const name = id => `${id.Phase} ${id.N}`;
    // The first attempt at each task. A request that is repeated gets the same attempt.
    const handedOut = changes.map(run.state).filter(c => c.What === 'handed out');
    const firstAttempts = new Map(handedOut.toReversed().map(c => [name(c.ID), c.Attempt]));
    /** @type {(change: {ID: object, Attempt: string}) => boolean} */
    const isRepeat = c => c.Attempt !== firstAttempts.get(name(c.ID));
    const ends = new Set(['finished', 'refused', 'failed', 'not committed']);
    // A change of the whole job names no task: its ID is left at that of the first map task.
    const jobChanges = { over: 'ends the job', resumed: 'resumes the job' };
    const aboutJob = c => jobChanges[c.What] + (c.Text ? ': ' + c.Text : '');
    return {
      name: 'Tasks',
      sees: () => true,
      plotted: 'task',
      latencies() {
        return this.bars();
      },
      bars: () => {
        // A worker runs one task at a time.
        const out = [],
          open = run.lanes.map(() => null);
        const end = (lane, i, how) => {
          const bar = open[lane];
          if (!bar) return;
          bar.to = i;
          bar.bad = how !== 'finished';
          bar.label += bar.bad ? ' ' + how : '';
          open[lane] = null;
        };
        for (let i = 0; i < run.n; i++) {
          const c = run.state(i),
            lane = run.lane[i];
          if (lane >= 0 && run.kind(i) === 'crash') end(lane, i, 'crashed');
          if (!c || !c.What || !c.Attempt) continue;
          const worker = laneOf(c.Worker);
          if (worker < 0) continue;
          if (c.What === 'handed out') {
            if (open[worker]?.attempt === c.Attempt) continue; // The request was repeated.
            end(worker, i, 'given up');
            open[worker] = {
              lane: worker,
              from: i,
              to: -1,
              label: name(c.ID) + (isRepeat(c) ? ' again' : ''),
              repeat: isRepeat(c),
              tip: `attempt ${c.Attempt}`,
              attempt: c.Attempt,
            };
            out.push(open[worker]);
          } else if (ends.has(c.What) && open[worker] && open[worker].attempt === c.Attempt)
            end(worker, i, c.What);
        }
        return out;
      },
      story: () =>
        changes.flatMap(i => {
          const c = run.state(i),
            phase = name(c.ID);
          if (c.What in jobChanges) return [{ i, weight: 3, text: aboutJob(c) }];
          const who = run.lanes[laneOf(c.Worker)] ?? c.Worker;
          if (c.What === 'handed out' && isRepeat(c))
            return [{ i, weight: 2, look: 'fault', who, text: `is given ${phase} again` }];
          if (c.What === 'handed out')
            return [{ i, weight: 1, who, text: `is given ${phase}` }];
          if (c.What === 'finished')
            return [{ i, weight: 1, who, text: `has finished ${phase}` }];
          const setbacks = {
            failed: { who, text: `fails at ${phase}` },
            refused: { text: `refuses the report of ${who} on ${phase}` },
            'not committed': { text: `can't commit the output of ${phase}` },
          };
          return c.What in setbacks ? [{ i, weight: 2, look: 'fault', ...setbacks[c.What] }] : [];
        }),
      legend: ({ line }) => [
        [true, say('view.sign.attempt'), line('--accent')],
        [true, say('view.sign.no-result'), line('--bad', '', 2)],
      ],
      say: i => {
        const s = run.state(i);
        if (s?.What in jobChanges) return aboutJob(s);
        return s && s.What && s.ID && 'Phase' in s.ID
          ? `${name(s.ID)} ${s.What}${s.Worker ? ', ' + s.Worker : ''}${s.Attempt !== '0.0' ? ', attempt ' + s.Attempt : ''}${s.Text ? ': ' + s.Text : ''}`
          : '';
      },
      panel: i => {
        const tasks = new Map();
        let news = '';
        for (const j of changes.slice(0, upTo(changes, i))) {
          const c = run.state(j);
          if (c.What in jobChanges) {
            news = `${c.What} ${c.Text || ''} at ${seconds(run.at[j])}`;
            if (c.What === 'resumed') for (const t of tasks.values()) t.running.clear();
            continue;
          }
          if (!tasks.has(name(c.ID)))
            tasks.set(name(c.ID), { id: c.ID, running: new Map(), done: '', tries: 0, last: '' });
          const t = tasks.get(name(c.ID));
          t.last = `${c.What}${c.Text ? ': ' + c.Text : ''}`;
          if (c.What === 'handed out') {
            t.running.set(c.Attempt, c.Worker);
            t.tries++;
            t.done = '';
          }
          if (ends.has(c.What)) t.running.delete(c.Attempt);
          if (c.What === 'finished') t.done = `${c.Worker} (${c.Attempt})`;
        }
        if (!tasks.size) return element('p', {}, say('view.tasks.none') + ' ' + news);
        const sorted = [...tasks.values()].sort(
          (a, b) => a.id.Phase.localeCompare(b.id.Phase) || a.id.N - b.id.N,
        );
        return element(
          'div',
          {},
          news ? element('p', {}, news) : '',
          element(
            'table',
            {},
            element(
              'tr',
              {},
              ...['task', 'is', 'at', 'attempts', 'last'].map(heading),
            ),
            ...sorted.map(t =>
              element(
                'tr',
                {},
                element('td', {}, name(t.id)),
                element(
                  'td',
                  {},
                  element(
                    'span',
                    {
                      class: 'tag',
                      style: `background:var(${t.done ? '--leader' : t.running.size ? '--candidate' : '--follower'})`,
                    },
                    caption(t.done ? 'done' : t.running.size ? 'in progress' : 'idle'),
                  ),
                ),
                element('td', {}, t.done || [...t.running.values()].join(', ')),
                element('td', {}, String(t.tries)),
                element('td', {}, t.last),
              ),
            ),
          ),
        );
      },
    };
  })(),
);
