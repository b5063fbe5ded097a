// The legend: the signs that occur in this run.
function drawLegend() {
  const kinds = new Set(
    Array.from({ length: run.n - run.first }, (_, k) => run.kind(run.first + k)),
  );
  const any = (...names) => names.some(name => kinds.has(name));

  // sign draws a symbol of 26 by 12 px.
  function sign(...shapes) {
    const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
    svg.setAttribute('width', 26);
    svg.setAttribute('height', 12);
    svg.setAttribute('aria-hidden', 'true');
    for (const [name, attributes] of shapes) {
      const shape = document.createElementNS(svg.namespaceURI, name);
      for (const [k, v] of Object.entries(attributes)) shape.setAttribute(k, v);
      svg.append(shape);
    }
    return svg;
  }
  const line = (color, dash = '', width = 1.5) => [
    'path',
    { d: 'M0 6H24', stroke: `var(${color})`, 'stroke-width': width, 'stroke-dasharray': dash },
  ];
  const tip = color => ['path', { d: 'M25 6L18 3V9Z', fill: `var(${color})` }];
  const dot = (color, r) => ['circle', { cx: 13, cy: 6, r, fill: `var(${color})` }];
  const box = color => ['rect', { width: 24, height: 12, fill: `var(${color})` }];

  const entries = [
    [any('sent'), say('view.sign.request'), line('--request'), tip('--request')],
    [any('replied'), say('view.sign.reply'), line('--reply', '5 3'), tip('--reply')],
    [
      any('dropped', 'reply-dropped'),
      say('view.sign.lost'),
      line('--bad'),
      ['path', { d: 'M15 2L23 10M23 2L15 10', stroke: 'var(--bad)', 'stroke-width': 2 }],
    ],
    [
      any('duplicated', 'tampered'),
      say('view.sign.extra'),
      line('--extra', '2 3'),
      tip('--extra'),
    ],
    [any('report', 'shown'), say('view.sign.state'), dot('--faint', 2)],
    [any('failed', 'violation'), say('view.sign.failed'), dot('--bad', 2.8)],
    [
      any('crash'),
      say('view.sign.crash'),
      ['rect', { x: 11, width: 3, height: 12, fill: 'var(--bad)' }],
    ],
    [
      any('start', 'restart'),
      say('view.sign.start'),
      ['path', { d: 'M8 1L18 6L8 11Z', fill: 'var(--fore)' }],
    ],
    [run.bands.some(b => !b.Down), say('view.sign.fault'), box('--fault')],
    [faults.all.some(f => f.groups), say('view.sign.partition'), line('--warn', '7 4')],
    [run.bands.some(b => b.Down), say('view.sign.down'), box('--down')],
    ...lenses.filter(l => l.sees() && l.legend).flatMap(l => l.legend({ line, dot, box })),
  ];
  document
    .getElementById('legend')
    .replaceChildren(
      ...entries
        .filter(([occurs]) => occurs)
        .map(([, text, ...shapes]) =>
          element('li', {}, shapes.length ? sign(...shapes) : '', text),
        ),
    );
}
drawLegend();
language.onChange(drawLegend);
