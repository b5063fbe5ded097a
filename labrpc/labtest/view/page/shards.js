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
    const verbs = {
      serving: 'serves',
      awaiting: 'waits to receive',
      leaving: 'hands over',
      kept: 'keeps the unassigned',
      frozen: 'freezes',
    };
    /**
     * Describes the shards whose state differs, as in "hands over shards 3, 4".
     * @type {(was: {States: string[]}, now: {States: string[]}) => string[]}
     */
    function changes(was, now) {
      const verb = (s, shard) => verbs[s.States[shard]] ?? 'deletes';
      const changed = [...now.States.keys()].filter(k => verb(now, k) !== verb(was, k));
      return [...Map.groupBy(changed, k => verb(now, k))].map(
        ([does, shards]) => `${does} shard${shards.length > 1 ? 's' : ''} ${shards.join(', ')}`,
      );
    }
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
      // The first server to report a change speaks for its group.
      story: () => {
        const out = [],
          latest = new Map();
        for (const i of lanes.flat().sort((a, b) => a - b)) {
          const now = run.state(i),
            was = latest.get(now.GID) ?? { Num: 0, Moves: 0, States: [] },
            isNew = num(now) > num(was);
          if (!isNew && now.Moves <= was.Moves) continue; // Another server has reported it.
          latest.set(now.GID, now);
          const adoption = `takes configuration ${num(now)}, as the first of group ${now.GID}`,
            news = [...(isNew ? [adoption] : []), ...changes(was, now)];
          if (news.length) out.push({ i, weight: isNew ? 2 : 1.5, text: news.join('; ') });
        }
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
