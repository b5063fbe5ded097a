// Client operations: intervals from call to answer, and the linearization that was found.
lenses.push(
  (() => {
    const ops = [],
      open = new Map(),
      byName = new Map();
    for (let i = 0; i < run.n; i++) {
      const kind = run.kind(i),
        id = run.lane[i] + '/' + run.call(i);
      if (kind === 'invoke') {
        const op = {
          lane: run.lane[i],
          n: run.call(i),
          from: i,
          to: -1,
          input: run.state(i),
          output: null,
          group: -1,
          rank: -1,
          left: false,
          bad: false,
          point: -1,
        };
        ops.push(op);
        open.set(id, op);
        byName.set(run.lanes[op.lane] + '#' + op.n, op);
      } else if (kind === 'return' && open.has(id)) {
        const op = open.get(id);
        op.to = i;
        op.output = run.state(i);
        open.delete(id);
      }
    }
    if (!ops.length) return { name: 'Operations', sees: () => false };
    run.orders.forEach((o, g) => {
      let point = 0;
      (o.order || []).forEach((x, k) => {
        const op = byName.get(x.client + '#' + x.n);
        if (!op) return;
        point = Math.max(point, op.from);
        op.group = g;
        op.rank = k + 1;
        op.point = op.to >= 0 ? Math.min(point, op.to) : point;
      });
      (o.left || []).forEach(x => {
        const op = byName.get(x.client + '#' + x.n);
        if (op) {
          op.group = g;
          op.left = true;
        }
      });
      (o.breaks || []).forEach(x => {
        const op = byName.get(x.client + '#' + x.n);
        if (op) {
          op.group = g;
          op.bad = true;
        }
      });
    });
    const unanswered = op =>
      op.to < 0 ||
      (op.output && typeof op.output === 'object' && Object.keys(op.output).length === 0);
    // asCall shows the input of an operation as a call, such as Put("x", "a").
    function asCall(input) {
      if (typeof input === 'string') return input;
      const isRegister = input instanceof Object && 'Put' in input && 'Key' in input;
      const kind = isRegister ? (input.Put ? 'put' : 'get') : input?.Kind;
      if (!kind || typeof kind !== 'string') return brief(input);
      const args = [];
      if ('Key' in input) {
        args.push(brief(input.Key));
        if (kind === 'put' || (kind !== 'get' && input.Value)) args.push(brief(input.Value ?? ''));
        const isVersionedPut = input.Put && 'Version' in input;
        if (input.Version || isVersionedPut) args.push('version=' + input.Version);
      } else {
        for (const [name, value] of Object.entries(input))
          if (name !== 'Kind' && value !== null) args.push(`${name}=${brief(value)}`);
      }
      return `${kind[0].toUpperCase()}${kind.slice(1)}(${args.join(', ')})`;
    }
    // The suite's own words are the best, but not every run has them.
    const asked = op => run.calls[run.seq[op.from]] ?? asCall(op.input);
    function answered(op) {
      const { output } = op;
      if (unanswered(op)) return '…';
      if (output === null) return 'ok';
      if (typeof output !== 'object') return brief(output, 60);
      const value = JSON.stringify(output.Value);
      if ('Err' in output && 'Version' in output)
        return output.Version ? `${value}, version ${output.Version}` : output.Err;
      if ('Value' in output) return output.Refused || value;
      if ('Num' in output && 'Groups' in output) return `configuration ${output.Num}`;
      return brief(output, 60);
    }
    const label = op => `${asked(op)} → ${answered(op)}`;
    // orderWith returns the longest partial linearization that contains an operation, as points.
    const orderWith = op => {
      if (op.group < 0) return [];
      const o = run.orders[op.group],
        has = list => list.some(x => byName.get(x.client + '#' + x.n) === op);
      const found =
        [o.order || [], ...(o.partial || [])]
          .filter(has)
          .sort((a, b) => b.length - a.length)[0] || [];
      let point = 0;
      return found
        .map(x => byName.get(x.client + '#' + x.n))
        .filter(Boolean)
        .map(x => {
          point = Math.max(point, x.from);
          return { lane: x.lane, at: x.to >= 0 ? Math.min(point, x.to) : point };
        });
    };
    const at = new Map();
    for (const op of ops) {
      at.set(op.from, op);
      if (op.to >= 0) at.set(op.to, op);
    }
    return {
      name: 'Operations',
      sees: () => true,
      ops,
      key: op =>
        op.input && typeof op.input === 'object' && 'Key' in op.input
          ? String(op.input.Key)
          : null,
      opAt: i => at.get(i),
      plotted: 'operation',
      latencies: () =>
        ops.map(op => ({ ...op, to: unanswered(op) ? -1 : op.to, label: label(op) })),
      bars: () =>
        ops.map(op => ({
          lane: op.lane,
          from: op.from,
          to: op.to,
          label: label(op),
          bad: op.bad,
          faint: op.left,
          point: op.point,
          order: () => orderWith(op),
          tip:
            op.rank > 0
              ? `number ${op.rank} in the linearization`
              : op.bad
                ? 'no linearization explains this answer'
                : '',
        })),
      story: () =>
        ops
          .filter(op => op.bad)
          .map(op => ({
            i: op.to,
            weight: 5,
            look: 'bad',
            text: `${asked(op)} → ${answered(op)} has no explanation`,
          })),
      legend: ({ line }) => [
        [true, say('view.sign.operation'), line('--accent', '', 1)],
        [run.orders.length > 0, say('view.sign.point')],
      ],
      say: i =>
        at.has(i)
          ? run.kind(i) === 'invoke'
            ? 'calls ' + asked(at.get(i))
            : `returns from ${label(at.get(i))}`
          : '',
      panel: i => {
        const row = op =>
          element(
            'tr',
            op.from === i || op.to === i ? { class: 'here' } : {},
            element(
              'td',
              {},
              op.rank > 0
                ? String(op.rank)
                : op.bad
                  ? element('span', { class: 'bad-text' }, caption('unexplained'))
                  : op.left
                    ? caption('left out')
                    : '–',
            ),
            element('td', {}, jump(op.from, run.names[op.lane])),
            element('td', {}, asked(op)),
            element('td', { class: op.bad ? 'bad-text' : '' }, answered(op)),
            element('td', {}, seconds(run.at[op.from])),
            element('td', {}, op.to >= 0 ? seconds(run.at[op.to]) : '…'),
          );
        const head = (...names) => element('tr', {}, ...names.map(heading));
        const now = ops.filter(op => op.from <= i && (op.to < 0 || op.to > i));
        const out = [
          element('h2', {}, now.length ? say('view.operations.now') : say('view.operations.none')),
          now.length
            ? element(
                'table',
                {},
                head('order', 'client', 'asked', 'answer', 'from', 'to'),
                ...now.slice(-20).map(row),
              )
            : '',
        ];
        // The linearization of this event's partition, or else of one that has none.
        const here = at.get(i) || ops.find(op => op.bad) || now[0];
        if (here && here.group >= 0) {
          const order = run.orders[here.group],
            group = ops
              .filter(op => op.group === here.group && op.rank > 0)
              .sort((a, b) => a.rank - b.rank),
            left = ops
              .filter(op => op.group === here.group && op.rank <= 0 && (op.bad || op.left))
              .sort((a, b) => b.bad - a.bad);
          const middle = here.rank > 0 ? here.rank : group.length,
            shown = group.filter(op => Math.abs(op.rank - middle) <= 8);
          out.push(
            element(
              'h2',
              {},
              order.legal ? say('view.operations.legal') : say('view.operations.partial'),
            ),
            element(
              'table',
              {},
              head('order', 'client', 'asked', 'answer', 'from', 'to'),
              ...shown.map(row),
              ...left.slice(0, 12).map(row),
            ),
          );
          if (group.length > shown.length)
            out.push(
              element('p', {}, say('view.operations.some', { n: shown.length, all: group.length })),
            );
        } else if (!run.orders.length)
          out.push(
            element(
              'p',
              {},
              say('view.operations.unrecorded'),
            ),
          );
        return element('div', {}, ...out);
      },
    };
  })(),
);
