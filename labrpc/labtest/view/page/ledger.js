// The ledger: the tree of blocks, and each node's tip in it.
lenses.push(
  (() => {
    const isReport = s => s instanceof Object && 'Tip' in s && 'Height' in s && 'Connected' in s;
    const reports = statesOf(isReport);
    if (!reports) return { name: 'Blocks', sees: () => false };
    // Only these reports say where a node's tip is. The others, such as a ban, leave Tip empty,
    // and a block that the node has mined may be refused.
    const hasTip = s => s.Kind === 'started' || s.Kind === 'moved';
    const lanes = reports.map(list => list.filter(i => hasTip(run.state(i))));
    // Every block that a node connected; its parent was the node's tip at that moment.
    const blocks = new Map(),
      genesis = 'genesis';
    blocks.set(genesis, { parent: null, height: 0, first: 0 });
    const moves = lanes.flat().sort((a, b) => a - b),
      chains = run.lanes.map(() => [genesis]);
    for (const i of moves) {
      const s = run.state(i),
        chain = chains[run.lane[i]];
      if (s.Kind === 'started') chain.length = 1;
      if (s.Disconnected) chain.length = Math.max(1, chain.length - s.Disconnected.length);
      for (const hash of s.Connected || []) {
        if (!blocks.has(hash))
          blocks.set(hash, { parent: chain[chain.length - 1], height: chain.length, first: i });
        chain.push(hash);
      }
    }
    const short = hash => (hash === genesis ? hash : '…' + hash.slice(-8));
    /** @type {(payment: {What: string, ID: string}) => string} */
    const paymentText = ({ What, ID }) => `${What} payment ${short(ID)}`;
    const tipOf = s => (s.Height === 0 ? genesis : s.Tip);

    /**
     * Returns the lines about payments and the scenario's remarks. Of the nodes that do the same
     * to a payment, only the first gets a line.
     * @returns {{i: number, weight: number, text: string}[]}
     */
    function paymentsAndRemarks() {
      const lines = [],
        timesAtNode = new Map(),
        mostTimes = new Map();
      for (let i = 0; i < run.n; i++) {
        if (!run.isShown(i)) continue;
        if (run.text(i) === 'remark') lines.push({ i, weight: 1.5, text: run.state(i) });
        if (run.text(i) !== 'payment') continue;
        const text = paymentText(run.state(i)),
          key = `${run.lane[i]} ${text}`,
          times = (timesAtNode.get(key) ?? 0) + 1;
        timesAtNode.set(key, times);
        if (times <= (mostTimes.get(text) ?? 0)) continue;
        mostTimes.set(text, times);
        lines.push({ i, weight: 1.5, text });
      }
      return lines;
    }
    return {
      name: 'Blocks',
      sees: () => true,
      // The ledger's operation is a block, from its first node to each other one.
      latencies: () =>
        lanes.flatMap(events => {
          const seen = new Set();
          return events.flatMap(i =>
            (run.state(i).Connected || [])
              .filter(hash => !seen.has(hash) && seen.add(hash) && blocks.get(hash).first < i)
              .map(hash => ({ from: blocks.get(hash).first, to: i, label: short(hash) })),
          );
        }),
      plotted: 'block',
      segments: lane =>
        lanes[lane].map(i => {
          const s = run.state(i),
            tip = tipOf(s);
          const strong = s.Disconnected?.length > 0;
          return { i, fill: hue(tip), label: `${s.Height} ${short(tip)}`, strong };
        }),
      story: () =>
        reports.flat().flatMap(i => {
          const s = run.state(i),
            back = s.Disconnected ? s.Disconnected.length : 0;
          if (back)
            return [
              {
                i,
                weight: back > 1 ? 3 : 2,
                look: back > 1 ? 'fault' : '',
                text: `reorganizes: ${back} block${back > 1 ? 's' : ''} undone, height ${s.Height}`,
              },
            ];
          if (s.Kind === 'banned') return [{ i, weight: 2, text: `bans ${s.Peer}` }];
          if (s.Kind !== 'mined') return [];
          return [{ i, weight: 1, text: `mines a block at height ${s.Height}` }];
        }).concat(paymentsAndRemarks()),
      legend: ({ line }) => [
        [true, say('view.sign.tip'), line('--accent', '', 4)],
        [true, say('view.sign.height')],
      ],
      say: i => {
        const s = run.state(i);
        if (run.text(i) === 'payment') return paymentText(s);
        if (!isReport(s)) return '';
        const block = `${short(tipOf(s))} at height ${s.Height}`,
          reason = s.Err ? ': ' + s.Err : '';
        if (hasTip(s)) {
          const back = s.Disconnected?.length;
          return `${s.Kind}${back ? ` (reorg: ${back} taken back)` : ''}: tip ${block}`;
        }
        const sentences = {
          mined: `mines block ${block}`,
          banned: `bans ${s.Peer}`,
          refused: `refuses what ${s.Peer} has sent`,
          stalled: `gets no answer from ${s.Peer} in time`,
        };
        return (sentences[s.Kind] ?? s.Kind) + reason;
      },
      panel: i => {
        const tips = new Map();
        lanes.forEach((list, lane) => {
          const k = upTo(list, i);
          if (!k) return;
          const tip = tipOf(run.state(list[k - 1]));
          if (!tips.has(tip)) tips.set(tip, []);
          tips.get(tip).push(run.lanes[lane]);
        });
        const heights = Math.max(
          8,
          Math.floor((document.getElementById('lens').clientWidth - 130) / 30),
        );
        const seen = [...blocks.entries()].filter(([, b]) => b.first <= i),
          highest = Math.max(...seen.map(([, b]) => b.height)),
          from = Math.max(0, highest - heights + 1);
        const shown = seen
          .filter(([, b]) => b.height >= from)
          .sort((a, b) => b[1].height - a[1].height);
        // A branch has one row, from its tip down to its fork.
        const row = new Map();
        let rows = 0;
        for (const [hash] of shown) {
          if (row.has(hash)) continue;
          const r = rows++;
          for (
            let h = hash;
            h && !row.has(h) && blocks.get(h).height >= from;
            h = blocks.get(h).parent
          )
            row.set(h, r);
        }
        const X = h => 14 + (h - from) * 30,
          Y = r => 16 + r * 24;
        const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
        const add = (name, attributes, text) => {
          const e = document.createElementNS(svg.namespaceURI, name);
          for (const [k, v] of Object.entries(attributes)) e.setAttribute(k, v);
          if (text) e.textContent = text;
          svg.append(e);
          return e;
        };
        const width = X(highest) + 120;
        svg.setAttribute('width', width);
        svg.setAttribute('height', Y(rows));
        svg.setAttribute('role', 'img');
        svg.setAttribute('aria-label', `block tree, ${seen.length} blocks`);
        for (const [hash, b] of shown)
          if (b.parent && row.has(b.parent))
            add('path', {
              d: `M${X(b.height - 1)} ${Y(row.get(b.parent))}L${X(b.height)} ${Y(row.get(hash))}`,
              stroke: 'var(--faint)',
              fill: 'none',
            });
        for (const [hash, b] of shown) {
          const e = add('rect', {
            x: X(b.height) - 8,
            y: Y(row.get(hash)) - 7,
            width: 16,
            height: 14,
            rx: 3,
            fill: hue(hash),
            stroke: tips.has(hash) ? 'var(--fore)' : 'none',
            'stroke-width': 2,
          });
          const title = document.createElementNS(svg.namespaceURI, 'title');
          title.textContent = `height ${b.height}: ${hash}`;
          e.append(title);
        }
        // The name stands at the end of a branch; a tip in the middle of one has a frame.
        for (const [tip, who] of tips) {
          const ends =
            row.has(tip) &&
            !shown.some(
              ([hash, b]) => row.get(hash) === row.get(tip) && b.height > blocks.get(tip).height,
            );
          if (ends)
            add(
              'text',
              { x: X(blocks.get(tip).height) + 13, y: Y(row.get(tip)) + 4 },
              who.length > 2 ? `${who[0]} and ${who.length - 1} more` : who.join(' '),
            );
        }
        const nodes = [...tips]
          .flatMap(([tip, who]) => who.map(name => [name, tip]))
          .sort(([a], [b]) => run.laneNamed(a) - run.laneNamed(b));
        return element(
          'div',
          {},
          element('div', { class: 'wide' }, svg),
          element(
            'p',
            {},
            say('view.blocks.about', { n: seen.length - 1 }),
            from > 0 ? ' ' + say('view.blocks.from', { from }) : '',
          ),
          element(
            'table',
            {},
            element('tr', {}, ...['node', 'height', 'tip', ''].map(heading)),
            ...nodes.map(([name, tip]) =>
              element(
                'tr',
                run.laneNamed(name) === run.lane[i] ? { class: 'here' } : {},
                element('td', {}, name),
                element('td', {}, String(blocks.get(tip).height)),
                element('td', {}, short(tip)),
                element(
                  'td',
                  {},
                  element('span', {
                    style: `display:inline-block;width:1.2rem;height:.7rem;border-radius:3px;background:${hue(tip)}`,
                  }),
                ),
              ),
            ),
          ),
        );
      },
    };
  })(),
);
