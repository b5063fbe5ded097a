// Raft: role, term, vote, log and commit index of each server, as in Figure 2.
lenses.push(
  (() => {
    const lanes = statesOf(s => 'Role' in s && 'Term' in s && 'LastIndex' in s);
    if (!lanes) return { name: 'Raft', sees: () => false };
    const colors = {
      leader: '--leader',
      candidate: '--candidate',
      'pre-candidate': '--precandidate',
      precandidate: '--precandidate',
      follower: '--follower',
    };
    const color = role => colors[String(role).toLowerCase()] || '--follower';

    // logAt returns the terms in a server's log, by index, after its k-th transition. It continues
    // from the last call.
    const kept = run.lanes.map(() => ({ k: 0, log: [] }));
    const logAt = (lane, k) => {
      let c = kept[lane];
      if (c.k > k) c = kept[lane] = { k: 0, log: [] };
      for (; c.k < k; c.k++) {
        const s = run.state(lanes[lane][c.k]);
        if (!s.Log) continue;
        if (s.Event === 'Make') c.log = [];
        c.log.length = Math.min(c.log.length, s.From);
        s.Log.forEach((e, j) => {
          c.log[s.From + j] = e.Term;
        });
      }
      return c.log;
    };

    // Commands by index and term, as AppendEntries requests carried them.
    let commands = null;
    const command = (index, term) => {
      if (!commands) {
        commands = new Map();
        for (let i = 0; i < run.n; i++) {
          const m = run.kind(i) === 'sent' ? run.content(i) : null;
          if (!m || !Array.isArray(m.Entries) || typeof m.PrevLogIndex !== 'number') continue;
          m.Entries.forEach((e, j) => {
            if (!e || typeof e !== 'object') return;
            const { Term, NoOp, Index, ...rest } = e,
              fields = Object.values(rest);
            commands.set(
              m.PrevLogIndex + 1 + j + '/' + Term,
              NoOp ? 'no-op' : brief(fields.length === 1 ? fields[0] : rest, 120),
            );
          });
        }
      }
      return commands.get(index + '/' + term) || '';
    };

    /** @returns {number[][]} for each leader's term, the events with that leader's states */
    const reigns = () =>
      lanes.flatMap(events => {
        const leading = events.filter(i => run.state(i).Role === 'leader');
        return [...Map.groupBy(leading, i => run.state(i).Term).values()];
      });

    /** @type {(reign: number[]) => Interval[]} one for each entry that the leader has appended */
    const commits = reign => {
      const first = run.state(reign[0]).LastIndex + 1,
        entries = [];
      let done = 0;
      for (const i of reign) {
        const s = run.state(i);
        while (first + entries.length <= s.LastIndex && entries.length < run.n)
          entries.push({ from: i, to: -1, label: `log[${first + entries.length}]` });
        while (done < entries.length && first + done <= s.CommitIndex) entries[done++].to = i;
      }
      return entries;
    };

    // known returns a cell with a number of a server. Where its state is guessed from messages, a
    // field of the usual name takes the place of the guess.
    const known = (r, i, value, name) => {
      const real = r.guessed && name ? serverFields.ofRaft(r.lane, i, name) : undefined,
        text = (real ?? value) >= 0 ? String(real ?? value) : '–';
      return r.guessed && real === undefined
        ? element('td', { class: 'guess', title: 'guessed from messages' }, text + '?')
        : element('td', {}, text);
    };
    const guessed = i => run.text(i).startsWith('guessed from ');

    /**
     * Returns a cluster's table.
     * @param {object[]} rows
     * @param {number} i the selected event
     * @param {boolean} facts whether it has the columns from the role to the last index
     * @param {number} count how many of the logs' last entries it has
     */
    const table = (rows, i, facts, count) => {
      const lastIndex = Math.max(...rows.map(r => r.s.LastIndex)),
        first = Math.max(1, lastIndex - count + 1),
        indexes = [];
      for (let x = first; x <= lastIndex; x++) indexes.push(x);
      const head = element(
        'tr',
        {},
        ...(facts ? ['', 'role', 'term', 'vote', 'commit', 'last'] : ['']).map(heading),
        ...indexes.map(x => element('th', {}, (x === first && first > 1 ? '…' : '') + x)),
      );
      const cell = ({ s, log, guessed }, x) => {
        if (x <= s.SnapshotIndex)
          return element(
            'td',
            { class: 'cell', title: 'in the snapshot, up to ' + s.SnapshotIndex },
            '▪',
          );
        if (x > s.LastIndex || log[x] === undefined) return element('td', {});
        return element(
          'td',
          {
            class: 'cell' + (x <= s.CommitIndex ? ' committed' : ''),
            style: `background:${hue(log[x], 0.35)}`,
            title: `index ${x}, term ${log[x]} ${command(x, log[x])}`,
          },
          log[x] + (guessed ? '?' : ''),
        );
      };
      const look = r => `background:var(${r.down ? '--bad' : color(r.s.Role)})`;
      const role = r =>
        element('span', { class: 'tag', style: look(r) },
          r.down ? caption('down') : caption(r.s.Role) + (r.guessed ? '?' : ''));
      const factsOf = r => [
        element('td', {}, role(r)),
        known(r, i, r.s.Term, 'currentTerm'),
        known(r, i, r.s.VotedFor, 'votedFor'),
        known(r, i, r.s.CommitIndex, 'commitIndex'),
        known(r, i, r.s.LastIndex),
      ];
      const row = r =>
        element('tr', r.lane === run.lane[i] ? { class: 'here' } : {},
          element('td', {}, run.lanes[r.lane]),
          facts ? factsOf(r) : [],
          indexes.map(x => cell(r, x)));
      return element('div', { class: 'wide' }, element('table', {}, head, rows.map(row)));
    };

    /**
     * Returns the table with as many entries as fit in the panel. If those are only a few, the
     * logs get a table of their own.
     * @type {(rows: object[], i: number, facts?: boolean) => HTMLElement[]}
     */
    const fitted = (rows, i, facts = true) => {
      const [most, few, widestCell] = [30, 5, 60];
      for (let count = most; count >= few; ) {
        const tried = document.getElementById('lens').appendChild(table(rows, i, facts, count));
        const excess = tried.scrollWidth - tried.clientWidth;
        tried.remove();
        if (excess <= 0) return [tried];
        count -= Math.ceil(excess / widestCell);
      }
      if (!facts) return [table(rows, i, false, few)];
      return [table(rows, i, true, 0), ...fitted(rows, i, false)];
    };

    // commandsOf lists the last entries of a server's log, with the commands that messages
    // revealed.
    const commandsOf = server => {
      if (!server) return '';
      const tail = [];
      for (let x = server.s.LastIndex; x > server.s.SnapshotIndex && tail.length < 10; x--)
        if (server.log[x] !== undefined) tail.unshift(x);
      if (!tail.some(x => command(x, server.log[x]))) return '';
      return element(
        'table',
        {},
        element(
          'tr',
          {},
          heading('index'),
          heading('term'),
          element('th', {}, say('view.raft.commands', { node: run.lanes[server.lane] })),
        ),
        ...tail.map(x =>
          element(
            'tr',
            {},
            element('td', {}, String(x)),
            element('td', {}, String(server.log[x])),
            element('td', {}, command(x, server.log[x])),
          ),
        ),
      );
    };

    return {
      name: 'Raft',
      sees: () => true,
      leaders: () =>
        reigns().map(([i]) => ({ i, label: `${run.lanes[run.lane[i]]} T${run.state(i).Term}` })),
      // Raft's own operation is a command, from the leader's log to its commit.
      latencies: () =>
        run.header.suite !== 'raft' && lenses.some(l => l.name === 'Operations' && l.sees())
          ? []
          : reigns().flatMap(commits),
      plotted: 'commit',
      segments: lane =>
        lanes[lane].map(i => {
          const { Role, Term } = run.state(i);
          return { i, color: color(Role), label: 'T' + Term, strong: Role === 'leader' };
        }),
      story: () => {
        const out = [];
        lanes.forEach(list => {
          let was = { Role: 'follower', SnapshotIndex: 0 };
          for (const i of list) {
            const s = run.state(i),
              role = String(s.Role).toLowerCase(),
              before = String(was.Role).toLowerCase();
            if (role !== before && role === 'leader')
              out.push({ i, weight: 2, text: `becomes leader of term ${s.Term}` });
            else if (role !== before && before === 'leader' && s.Event !== 'Make')
              out.push({ i, weight: 2, text: `steps down, in term ${s.Term}` });
            else if (role !== before && role === 'candidate')
              out.push({ i, weight: 1, text: `stands for election in term ${s.Term}` });
            if (s.SnapshotIndex > was.SnapshotIndex && s.Event === 'InstallSnapshot')
              out.push({ i, weight: 1, text: `installs a snapshot up to ${s.SnapshotIndex}` });
            was = s;
          }
        });
        return out;
      },
      legend: ({ line }) => [
        [true, say('view.sign.leader'), line('--leader', '', 7)],
        [true, say('view.sign.candidate'), line('--candidate', '', 4)],
        [true, say('view.sign.pre-candidate'), line('--precandidate', '', 4)],
        [true, say('view.sign.follower'), line('--follower', '', 4)],
        [true, say('view.sign.term')],
        [lanes.some(list => list.some(guessed)), say('view.sign.guessed')],
      ],
      say: i => {
        const s = run.state(i);
        if (!s || typeof s !== 'object' || !('Role' in s) || !('LastIndex' in s)) return '';
        return `${s.Role} of term ${s.Term}: log up to ${s.LastIndex}, ` +
          `committed ${s.CommitIndex} — ${(!guessed(i) && s.Event) || run.text(i)}`;
      },
      panel: i => {
        // Servers with the same name before the slash form a cluster.
        const clusters = new Map();
        lanes.forEach((list, lane) => {
          const k = upTo(list, i),
            cluster = run.lanes[lane].split('/')[0];
          if (!k) return;
          if (!clusters.has(cluster)) clusters.set(cluster, []);
          clusters.get(cluster).push({
            lane,
            s: run.state(list[k - 1]),
            log: logAt(lane, k).slice(),
            guessed: guessed(list[k - 1]),
            down: wentDown(lane, i) >= 0,
          });
        });
        if (!clusters.size) return element('p', {}, say('view.raft.none'));
        const chosen = run.lane[i] >= 0 ? run.lanes[run.lane[i]].split('/')[0] : '';
        const sorted = [...clusters].sort(([a], [b]) => (b === chosen) - (a === chosen)); // the event's cluster first
        return element(
          'div',
          {},
          ...sorted.map(([, rows]) => fitted(rows, i)),
          element('p', {}, say('view.raft.cells')),
          sorted[0][1].some(r => r.guessed)
            ? element('p', {}, say('view.raft.guess'))
            : '',
          commandsOf(sorted[0][1].find(r => r.lane === run.lane[i])),
        );
      },
    };
  })(),
);
