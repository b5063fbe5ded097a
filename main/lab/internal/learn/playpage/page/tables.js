// The tables and charts that a lab's engine describes.

/** @type {(heads: string[], rows: HTMLElement[]) => HTMLElement} */
const tableOf = (heads, rows) =>
  h(
    'div',
    { class: 'wide' },
    h('table', {}, h('tr', {}, heads.map(text => h('th', { scope: 'col' }, text))), rows),
  );

/** @param {Chart} chart */
function drawChart({ x, y, series }) {
  const [width, height, left, top, bottom] = [360, 170, 46, 20, 32];
  const colors = ['accent', 'candidate', 'leader', 'extra', 'bad'].map(name => `var(--${name})`);
  const points = series.flatMap(s => s.points ?? []);
  /** @type {(axis: number) => [number, number]} */
  const range = axis => [
    points.reduce((least, p) => Math.min(least, p[axis]), axis ? 0 : Infinity),
    points.reduce((most, p) => Math.max(most, p[axis]), -Infinity),
  ];
  if (!points.length) return '';
  const [[x0, x1], [y0, y1]] = [range(0), range(1)];
  /** @type {(v: number) => number} */
  const across = v => left + ((width - left - 20) * (v - x0)) / (x1 - x0 || 1);
  /** @type {(v: number) => number} */
  const up = v => height - bottom - ((height - bottom - top) * (v - y0)) / (y1 - y0 || 1);
  const compact = new Intl.NumberFormat(language.current(), { notation: 'compact' });
  /** @type {(v: number) => string} */
  const number = v => (Math.abs(v) < 1e4 ? String(Number(v.toPrecision(4))) : compact.format(v));
  /** @type {(text: string, x: number, y: number, anchor: string) => SVGElement} */
  const label = (text, x, y, anchor) => svg('text', { x, y, 'text-anchor': anchor }, text);

  const axes = `${phrase(y)} / ${phrase(x)}`;
  const plot = svg(
    'svg',
    { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': axes },
    [0, 0.5, 1].flatMap(part => {
      const [vx, vy] = [x0 + part * (x1 - x0), y0 + part * (y1 - y0)];
      return [
        svg('path', { class: 'grid', d: `M${left} ${up(vy)}H${across(x1)}` }),
        label(number(vy), left - 5, up(vy) + 4, 'end'),
        label(number(vx), across(vx), height - bottom + 14, 'middle'),
      ];
    }),
    label(phrase(y), 0, 10, 'start'),
    label(phrase(x), width / 2, height - 3, 'middle'),
    series.map((s, k) =>
      svg('polyline', {
        stroke: colors[k % colors.length],
        'stroke-dasharray': k % 2 ? '6 3' : null,
        points: (s.points ?? []).map(p => `${across(p[0])},${up(p[1])}`).join(' '),
      }),
    ),
  );
  const names = series.map((s, k) =>
    h('span', { style: `color:${colors[k % colors.length]}` }, '━╍'[k % 2], ' ', phrase(s.name)),
  );
  return h('figure', { class: 'chart' }, plot, h('figcaption', {}, names));
}

/** @param {Panel} panel */
function drawPanel({ title, note, columns, rows, chart }) {
  /** @param {Cell} c */
  const cell = c => h('td', { class: c.tone || null }, c.key ? phrase(c) : (c.text ?? ''));
  const lines = (rows ?? []).map(row => h('tr', {}, row.map(cell)));
  return h(
    'div',
    { class: 'described' },
    title?.key && h('h3', {}, phrase(title)),
    chart && drawChart(chart),
    lines.length ? tableOf((columns ?? []).map(phrase), lines) : '',
    note?.key && h('p', {}, phrase(note)),
  );
}
