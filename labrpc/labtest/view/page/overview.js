// The overview: the whole run in virtual time, with a frame around what the diagram shows.
const overview = (() => {
  const canvas = document.getElementById('overview'),
    height = 34;
  const { t0, t1 } = plane,
    color = ink.color;

  function draw(segments, bars) {
    const g = canvas.getContext('2d'),
      W = canvas.clientWidth;
    if (!W) return; // Only a frame has an overview. Other pages have the plot.
    const X = t => ((t - t0) / (t1 - t0)) * (W - 2);
    const telling = plane.order().filter(lane => segments[lane].length);
    const rows = telling.length ? telling : plane.order(),
      h = height / Math.max(1, rows.length);
    const top = new Map(rows.map((lane, row) => [lane, row * h]));
    g.fillStyle = color('--back');
    g.fillRect(0, 0, W, height + 2);

    const until = new Map();
    for (const band of run.bands) {
      g.fillStyle = color(band.Down ? '--down' : '--fault');
      for (const lane of band.Lanes && band.Lanes.length ? band.Lanes : rows) {
        const key = (band.Down ? 'down ' : '') + lane;
        const from = Math.max(0, X(band.From), until.get(key) ?? 0),
          to = Math.max(X(band.To), X(band.From) + 1);
        if (!top.has(lane) || to <= from) continue;
        g.fillRect(from, top.get(lane), to - from, h);
        until.set(key, to);
      }
    }
    for (const lane of rows) {
      let done = -1;
      segments[lane].forEach((s, k) => {
        const next = segments[lane][k + 1];
        const from = X(run.at[Math.max(s.i, run.first)]),
          to = next ? X(run.at[next.i]) : W;
        if (to <= done) return;
        done = to;
        g.fillStyle = s.fill || color(s.color);
        g.fillRect(from, top.get(lane) + h * 0.3, Math.max(1, to - from), Math.max(1, h * 0.4));
      });
    }
    if (!telling.length) {
      // nodes without states: show what they worked on
      for (const bar of bars) {
        const from = X(run.at[Math.max(bar.from, run.first)]),
          to = bar.to >= 0 ? X(run.at[bar.to]) : W;
        if (!top.has(bar.lane) || to < 0) continue;
        g.fillStyle = color(bar.bad ? '--bad' : '--accent');
        g.fillRect(
          from,
          top.get(bar.lane) + h * 0.3,
          Math.max(1, to - from),
          Math.max(1, h * 0.4),
        );
      }
    }
    const [a, b] = plane.inSight(),
      from = X(run.at[a]),
      to = X(run.at[Math.max(a, b - 1)]);
    g.strokeStyle = color('--accent');
    g.lineWidth = 1.5;
    g.strokeRect(Math.max(1, from), 1, Math.max(3, to - from), height - 2);
    if (run.broke >= 0) {
      g.fillStyle = color('--bad');
      g.fillRect(X(run.at[run.broke]) - 1, 0, 2.5, height);
    }
  }

  canvas.addEventListener('click', e => {
    const t = t0 + (e.offsetX / canvas.clientWidth) * (t1 - t0),
      i = Math.min(plane.last, run.since(t));
    diagram.show(i, true);
    choose(i, false);
  });
  return { draw, canvas, height };
})();
