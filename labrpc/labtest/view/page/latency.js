// The plot of a run: each operation's latency over time, with the faults and the new leaders.

/** @typedef {{from: number, to: number, label: string, bad?: boolean}} Interval open if to < 0 */

const latency = (() => {
  const canvas = /** @type {HTMLCanvasElement} */ (document.getElementById('latency'));
  const left = 48, // of the plot, in pixels; the margins have the scales
    top = 16,
    bottom = 14;
  const seeing = lenses.filter(l => l.sees());
  /** @type {{name: string, intervals: Interval[]}[]} */
  const series = seeing
    .map(l => ({ name: l.plotted, intervals: l.latencies?.() ?? [] }))
    .filter(s => s.intervals.length > 0);
  const ops = series.flatMap(s => s.intervals);
  /** @type {{i: number, label: string}[]} */
  const leaders = seeing.flatMap(l => l.leaders?.() ?? []);
  /** @type {Period[]} */
  const bands = run.bands;
  const t0 = run.at[0],
    span = Math.max(1, run.at[run.n - 1] - t0);

  /** @param {Interval} op */
  const took = op => run.at[op.to] - run.at[op.from];
  /** @param {Interval} op */
  const failed = op => op.bad || op.to < 0;
  /** @param {number} ns */
  const rounded = ns => (ns < 1e9 ? `${+(ns / 1e6).toPrecision(3)} ms` : inSeconds(ns));
  /** @param {number} ns */
  const inSeconds = ns => `${+(ns / 1e9).toPrecision(4)} s`;

  // The vertical scale has the powers of ten from a millisecond to the slowest operation.
  const least = 6,
    slowest = ops.reduce((most, op) => (op.to < 0 ? most : Math.max(most, took(op))), 1e8),
    most = Math.ceil(Math.log10(slowest));
  let width = 0,
    height = 0;
  /** @param {number} t */
  const X = t => left + (Math.max(0, t - t0) / span) * width;
  /** @param {number} power */
  const Y = power => top + ((most - Math.max(least, power)) / (most - least)) * height;
  /** @param {Interval} op */
  const place = op => [X(run.at[op.from]), Y(op.to < 0 ? most : Math.log10(took(op)))];

  /** @param {CanvasRenderingContext2D} g */
  function drawFaults(g) {
    for (const band of bands) {
      const x = X(band.From),
        w = Math.max(1, X(band.To) - x);
      g.fillStyle = ink.color(band.Down ? '--faint' : '--fault');
      g.fillRect(x, band.Down ? top - 6 : top, w, band.Down ? 3 : height);
    }
    // Faults that overlap add up. Fading them all keeps the darkest stretch from hiding its dots.
    g.globalAlpha = 0.5;
    g.fillStyle = ink.color('--back');
    g.fillRect(left, top, width + 1, height);
    g.globalAlpha = 1;
  }

  /** @param {CanvasRenderingContext2D} g */
  function drawScales(g) {
    g.font = ink.font;
    const stride = Math.ceil((12 * (most - least)) / height); // A label is 12 px high.
    for (let power = least; ops.length && power <= most; power += stride) {
      g.fillStyle = ink.color('--line');
      g.fillRect(left, Y(power), width, 1);
      g.fillStyle = ink.color('--faint');
      g.fillText(rounded(10 ** power), 0, Y(power) + 4);
    }
    g.fillStyle = ink.color('--faint');
    const gap = span * Math.max(44 / width, 1 / 12), // the least time between two labels
      unit = 10 ** Math.floor(Math.log10(gap)),
      step = unit * ([1, 2, 5].find(k => k * unit >= gap) ?? 10);
    for (let t = Math.ceil(t0 / step) * step; X(t) < left + width - 32; t += step)
      g.fillText(inSeconds(t), X(t) - 4, top + height + bottom - 1);
  }

  /** @param {CanvasRenderingContext2D} g */
  function drawMarks(g) {
    g.fillStyle = ink.color('--leader');
    for (const { i } of leaders) g.fill(new Path2D(`M${X(run.at[i])} ${top - 7} l-4 -8 h8 z`));
    g.strokeStyle = ink.color('--bad');
    g.fillStyle = ink.color('--accent');
    for (const op of ops) {
      const [x, y] = place(op);
      if (failed(op)) g.stroke(new Path2D(`M${x - 3} ${y - 3} l6 6 m0 -6 l-6 6`));
      else g.fillRect(x - 1.5, y - 1.5, 3, 3);
    }
    g.fillStyle = ink.color('--bad');
    if (run.broke >= 0) g.fillRect(X(run.at[run.broke]) - 1, 0, 2, top + height);
    g.fillStyle = ink.color('--fore');
    if (view.sel >= 0) g.fillRect(X(run.at[view.sel]), top, 1, height);
  }

  /** Explains the signs that occur in this run, in the terms of its lab. */
  function writeLegend() {
    /** @type {(look: string, sign: string, name: string) => void} */
    function add(look, sign, name) {
      const text = element('span', { 'data-say': 'view.plot.' + name });
      canvas.nextElementSibling?.append(element('span', { class: look }, sign, text));
    }
    // If a Raft has clients too, their name for the dots also covers the leader's commits.
    const plotted = series.at(-1)?.name;
    if (plotted) add('op', '■ ', plotted);
    else add('', '', 'none');
    const hasWrongAnswer = plotted === 'operation' && ops.some(op => op.bad);
    if (ops.some(failed)) add('bad-text', '× ', hasWrongAnswer ? 'wrong' : plotted + '.open');
    if (leaders.length) add('led', '▼ ', 'leader');
    if (bands.some(band => band.Down)) add('', '▬ ', 'down');
    if (faults.all.length) add('shaded', '', 'fault');
  }
  writeLegend();

  function draw() {
    const g = canvas.getContext('2d'),
      ratio = window.devicePixelRatio || 1;
    width = canvas.clientWidth - left - 4;
    height = canvas.clientHeight - top - bottom;
    if (!g || width <= 0 || !run.n) return;
    canvas.width = canvas.clientWidth * ratio;
    canvas.height = canvas.clientHeight * ratio;
    g.scale(ratio, ratio);
    g.fillStyle = ink.color('--back');
    g.fillRect(0, 0, canvas.clientWidth, canvas.clientHeight);
    drawFaults(g);
    drawScales(g);
    drawMarks(g);
  }

  /**
   * Returns the event that the pointer means, and what there is to say about it.
   * @param {MouseEvent} e
   * @returns {{i: number, label: string}}
   */
  function pointedAt({ offsetX, offsetY }) {
    /** @param {number[]} point */
    const near = ([x, y]) => Math.hypot(x - offsetX, y - offsetY) < 5;
    const op = ops.find(op => near(place(op)));
    if (op) return { i: op.from, label: op.label + (op.to < 0 ? '' : `: ${rounded(took(op))}`) };
    const t = t0 + ((offsetX - left) / width) * span;
    const active = bands
      .filter(b => b.From <= t && t <= b.To)
      .map(b => (b.Down ? `${run.lanes[b.Lanes?.[0] ?? 0]} ${caption(b.Text)}` : b.start));
    const leader = leaders.find(({ i }) => near([X(run.at[i]), top - 11]));
    return leader ?? { i: run.since(t), label: active.join('\n') };
  }

  canvas.addEventListener('mousemove', e => (canvas.title = pointedAt(e).label));
  canvas.addEventListener('click', e => {
    const i = Math.max(run.first, Math.min(run.n - 1, pointedAt(e).i));
    diagram.show(i, true);
    choose(i, false);
  });
  return { draw, ops, leaders };
})();
