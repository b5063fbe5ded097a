// Shards: which servers hold which shards, and in what state.
lenses.push(
  (() => {
    // In the labs since 2025 each shard has a number: that of the configuration that moved it.
    const lanes = statesOf(s => 'GID' in s && Array.isArray(s.States) && ('Num' in s || s.Nums)),
      num = s => s.Num ?? Math.max(...s.Nums);
    if (!lanes) return { name: 'Shards', sees: () => false };
    const colors = {
      serving: '--leader',
      awaiting: '--candidate',
      leaving: '--extra',
      kept: '--follower',
      frozen: '--extra',
    };
    const held = s =>
      s.States.map((x, k) => [x, k])
        .filter(([x]) => x === 'serving')
        .map(([, k]) => k);
    return {
      name: 'Shards',
      sees: () => true,
      bars: () => {
        const out = [];
        lanes.forEach((list, lane) =>
          list.forEach((i, k) => {
            const s = run.state(i),
              moving = s.States.some(x => ['awaiting', 'leaving', 'frozen'].includes(x));
            if (moving)
              out.push({
                lane,
                from: i,
                to: k + 1 < list.length ? list[k + 1] : -1,
                label: `configuration ${num(s)}: moving`,
                hollow: true, // The server's role stays visible.
                tip: brief(s.States, 200),
              });
          }),
        );
        return out;
      },
      story: () => {
        const out = [],
          told = new Set();
        lanes.forEach(list => {
          let before = null;
          for (const i of list) {
            const s = run.state(i),
              news = `takes configuration ${num(s)}, as the first of group ${s.GID}`;
            if (num(s) !== before && before !== null && !told.has(news)) {
              out.push({ i, weight: 2, text: news });
              told.add(news);
            }
            before = num(s);
          }
        });
        return out;
      },
      say: i => {
        const s = run.state(i);
        return s && s.States && 'GID' in s
          ? `is at configuration ${num(s)}, and serves the shards {${held(s).join(', ')}}`
          : '';
      },
      panel: i => {
        const rows = [];
        let most = 0;
        lanes.forEach((list, lane) => {
          const k = upTo(list, i);
          if (!k) return;
          const s = run.state(list[k - 1]);
          rows.push([lane, s]);
          most = Math.max(most, s.States.length);
        });
        if (!rows.length) return element('p', {}, say('view.shards.none'));
        const head = element(
          'tr',
          {},
          ...['', 'group', 'config', 'moves'].map(heading),
          ...[...Array(most).keys()].map(x => element('th', {}, String(x))),
        );
        return element(
          'div',
          {},
          element(
            'div',
            { class: 'wide' },
            element(
              'table',
              {},
              head,
              ...rows.map(([lane, s]) =>
                element(
                  'tr',
                  lane === run.lane[i] ? { class: 'here' } : {},
                  element('td', {}, nameAt(lane, i)),
                  element('td', {}, String(s.GID)),
                  element('td', {}, String(num(s))),
                  element('td', {}, String(s.Moves)),
                  ...s.States.map(x =>
                    colors[x]
                      ? element(
                          'td',
                          { class: 'cell', title: x },
                          element(
                            'span',
                            { class: 'tag', style: `background:var(${colors[x]})` },
                            x[0].toUpperCase(),
                          ),
                        )
                      : element('td', {}),
                  ),
                ),
              ),
            ),
          ),
          element(
            'p',
            {},
            say('view.shards.about'),
          ),
        );
      },
    };
  })(),
);
