// The panels that open on demand: the nodes' state, the selected event, and its neighbours.

// jump is a link to an event.
function jump(i, label = '#' + run.seq[i]) {
  return element(
    'a',
    {
      class: 'jump',
      href: run.address(i),
      onclick: e => {
        e.preventDefault();
        choose(i);
      },
    },
    label,
  );
}

// tree renders a value, one field per line.
function tree(v) {
  const lines = [];
  const walk = (x, indent, name) => {
    const prefix = '  '.repeat(indent) + name;
    if (x === null || typeof x !== 'object' || brief(x, 1e9).length < 56)
      lines.push(
        prefix +
          (typeof x === 'string'
            ? x
            : x && typeof x === 'object' && x._
              ? x._ + ' ' + brief(x, 1e9)
              : brief(x, 1e9)),
      );
    else if (Array.isArray(x)) {
      lines.push(prefix);
      x.forEach((y, k) => walk(y, indent + 1, k + ': '));
    } else {
      lines.push(prefix + (x._ || ''));
      Object.entries(x)
        .filter(([k]) => k !== '_')
        .forEach(([k, y]) => walk(y, indent + 1, k + ': '));
    }
  };
  if (v !== null && typeof v === 'object' && !Array.isArray(v))
    Object.entries(v)
      .filter(([k]) => k !== '_')
      .forEach(([k, y]) => walk(y, 0, k + ': '));
  else walk(v, 0, '');
  if (!lines.length) lines.push('(nothing)');
  return element('pre', {}, lines.join('\n'));
}

function eventPanel(i) {
  const panel = document.getElementById('event');
  if (i < 0) {
    panel.replaceChildren(element('p', {}, say('view.event.none')));
    return;
  }
  const said = what(i),
    rows = [],
    row = (name, ...value) => rows.push(element('dt', {}, name), element('dd', {}, ...value));
  row(say('view.event.time'), seconds(run.at[i]));
  if (run.isMessage(i)) {
    const [a, b] = run.ends(i);
    row(
      say('view.event.message'),
      say('view.event.message.is', {
        way: `${run.names[a] ?? '?'} → ${run.names[b] ?? '?'}`,
        method: run.isReply(i) ? say('view.event.reply', { method: run.method(i) }) : run.method(i),
        call: run.call(i),
        bytes: run.bytes(i),
      }),
      run.copy(i) ? say('view.event.copy', { n: run.copy(i) }) : '',
    );
  } else if (run.lane[i] >= 0) row(say('view.event.node'), run.names[run.lane[i]]);
  const isFault = Boolean(faults.changeAt(i));
  if (run.text(i) && !said.includes(run.text(i)) && !isFault)
    row(say('view.event.text'), run.text(i));
  if (run.term(i) !== null) row(say('view.event.term'), String(run.term(i)));
  if (run.cause[i] >= 0)
    row(
      say('view.event.sent'),
      jump(run.cause[i]),
      ' ',
      say('view.event.before', {
        time: seconds(run.at[run.cause[i]]),
        ms: ((run.at[i] - run.at[run.cause[i]]) / 1e6).toFixed(3),
      }),
    );
  const arrivals = run.arrivals(i);
  if (arrivals.length)
    row(
      say('view.event.then'),
      ...arrivals.flatMap((j, k) => [k ? ', ' : '', jump(j, `${run.kind(j)} #${run.seq[j]}`)]),
    );
  const active = run.bands.filter(
    b =>
      b.fromRow <= i &&
      i < b.toRow &&
      (!b.Lanes ||
        !b.Lanes.length ||
        b.Lanes.includes(run.lane[i]) ||
        b.Lanes.includes(run.peer[i])),
  );
  if (active.length)
    row(
      say('view.event.under'),
      active
        .slice(0, 6)
        .map(b => ({ fault: b.Down ? b.Text : b.start, time: seconds(b.From) }))
        .map(values => say('view.event.since', values))
        .join('; '),
    );
  const caused = ['delivered', 'returned', 'failed'].includes(run.kind(i))
    ? run.consequences(i)
    : [];
  const content = run.isMessage(i) ? run.content(i) : null,
    state = isFault ? null : run.state(i);
  panel.replaceChildren(
    ...[
      element('h2', {}, `#${run.seq[i]} ${run.kind(i)}`),
      element('p', {}, said),
      element('dl', {}, ...rows),
      content !== null ? element('h2', {}, say('view.event.says')) : '',
      content !== null ? tree(content) : '',
      state !== null ? element('h2', {}, say('view.state')) : '',
      state !== null ? tree(state) : '',
      caused.length ? element('h2', {}, say('view.event.caused')) : '',
      ...caused.map(j => element('p', {}, jump(j), ' ' + what(j))),
    ].filter(x => x !== ''),
  );
}

// The state, through one of the lenses that apply to this run.
let lens = null;
function statePanel(i) {
  const usable = lenses.filter(l => l.sees() && l.panel),
    tabs = document.getElementById('tabs');
  if (!lens)
    lens =
      usable.find(
        l =>
          l.name ===
          (run.footer && run.footer.check === 'linearizability' ? 'Operations' : 'Shards'),
      ) ||
      usable[0] ||
      null;
  if (tabs.childElementCount !== usable.length)
    tabs.replaceChildren(
      ...usable.map(l =>
        element(
          'button',
          {
            type: 'button',
            role: 'tab',
            'data-say': 'view.tab.' + l.name,
            onclick: () => {
              lens = l;
              statePanel(view.sel);
            },
          },
          say('view.tab.' + l.name),
        ),
      ),
    );
  [...tabs.children].forEach((t, k) => t.setAttribute('aria-selected', usable[k] === lens));
  document
    .getElementById('lens')
    .replaceChildren(
      lens && i >= 0
        ? lens.panel(i)
        : element(
            'p',
            {},
            usable.length ? '' : say('view.state.none'),
          ),
    );
}

// The events around the selected one that pass the filter.
function listPanel(i) {
  const around = 40,
    rows = [];
  for (let j = i - 1, k = 0; j >= run.first && k < around; j--)
    if (view.passes(j)) {
      rows.unshift(j);
      k++;
    }
  if (i >= run.first) rows.push(i);
  for (let j = i + 1, k = 0; j < run.n && k < around; j++)
    if (view.passes(j)) {
      rows.push(j);
      k++;
    }
  const list = element(
    'ol',
    {},
    ...rows.map(j =>
      element(
        'li',
        {
          class:
            [view.dims(j) ? 'dim' : '', j === run.broke ? 'broke' : ''].join(' ').trim() || null,
          'aria-current': j === i ? 'true' : null,
          title: what(j),
          onclick: () => choose(j),
        },
        element('i', {}, `${run.isShown(j) ? '' : run.seq[j]} ${seconds(run.at[j])} `),
        what(j),
      ),
    ),
  );
  const panel = document.getElementById('list');
  panel.replaceChildren(list);
  const current = list.querySelector('[aria-current]');
  if (current) panel.scrollTop = current.offsetTop - panel.clientHeight / 2 - panel.offsetTop;
}
