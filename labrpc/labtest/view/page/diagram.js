// The space-time diagram: one canvas, of which only the visible part is drawn.
const diagram = (() => {
  const scroll = document.getElementById('scroll'),
    spacer = document.getElementById('spacer');
  const canvas = document.getElementById('diagram');
  const { margin, x, y } = plane;
  let arrows = 0,
    hovered = null;

  const usable = lenses.filter(l => l.sees());
  const segments = run.lanes.map((_, lane) => segmentsOf(lane));
  const bars = usable
    .flatMap(l => (l.bars ? l.bars() : []))
    .filter(b => b.lane >= 0)
    .sort((a, b) => a.from - b.from);
  const next = new Map(); // on each lane
  for (const bar of bars.toReversed()) {
    bar.next = next.get(bar.lane) ?? -1;
    next.set(bar.lane, bar.from);
  }
  scroll.style.setProperty('--lanes', run.lanes.length);

  // segmentsOf returns the states of a node over time. A crash ends a state, and the node has none
  // until it reports again.
  function segmentsOf(lane) {
    const reported = usable.find(l => l.segments)?.segments(lane) ?? [];
    if (!reported.length) return [];
    const blanks = lifeEvents[lane].map(i => ({
      i,
      fill: 'transparent',
      label: '',
      down: run.kind(i) === 'crash',
    }));
    const all = [...reported, ...blanks].sort((a, b) => a.i - b.i);
    const looksSame = (a, b) => ['color', 'fill', 'label', 'down'].every(key => a[key] === b[key]);
    return all.filter((segment, k) => k === 0 || !looksSame(segment, all[k - 1]));
  }

  // layout arranges the lanes so that those that matter for an event are in view.
  function layout(i = view.sel) {
    const lanes = [...run.lanes.keys()].filter(lane => !view.hidden.has(lane));
    const bottomPadding = 4;
    plane.setRows(laneRows.arrange(lanes, i, scroll.clientHeight - plane.head - bottomPadding));
    size();
  }

  function size() {
    spacer.style.width = plane.width() + 'px';
    spacer.style.height = plane.height() + 'px';
    const ratio = window.devicePixelRatio || 1;
    for (const [c, w, h] of [
      [canvas, scroll.clientWidth, scroll.clientHeight],
      [overview.canvas, overview.canvas.clientWidth, overview.height],
    ]) {
      const width = Math.round(w * ratio),
        height = Math.round(h * ratio);
      if (c.width !== width || c.height !== height) {
        c.width = width;
        c.height = height;
        c.style.height = h + 'px';
        if (c === canvas) c.style.width = w + 'px';
      }
      c.getContext('2d').setTransform(ratio, 0, 0, ratio, 0, 0);
    }
  }

  let asked = false;
  function draw() {
    if (asked) return;
    asked = true;
    requestAnimationFrame(() => {
      asked = false;
      drawNow();
    });
  }

  function drawNow() {
    plane.look();
    const g = canvas.getContext('2d'),
      W = scroll.clientWidth,
      H = scroll.clientHeight;
    const range = plane.inSight();
    g.fillStyle = ink.color('--back');
    g.fillRect(0, 0, W, H);
    g.font = ink.font;
    g.textBaseline = 'middle';
    paint.bands(g, W);
    const stateLabels = paint.states(g, W, segments, range);
    const labels = [...paint.spans(g, W, bars, range), ...stateLabels];
    const [drawn, left, arrowLabels] = paint.messages(g, range);
    labels.push(...arrowLabels);
    arrows = drawn;
    paint.events(g, W, range);
    paint.rules(g, H);
    paint.labels(
      g,
      labels.filter(([, , y]) => y > plane.head + 3),
    );
    if (hovered && hovered.order) paint.sequence(g, hovered.order());
    paint.head(g, W, ticks(W, range));
    paint.names(g, H);
    document.getElementById('undrawn').textContent = left
      ? say('view.undrawn', { n: left.toLocaleString('en') })
      : '';
    overview.draw(segments, bars);
    latency.draw();
  }

  // ticks returns the labels of the time scale: [X, text].
  function ticks(W, [a, b]) {
    const out = [];
    if (!plane.byTime()) {
      for (let i = a; i < b; i++)
        if (i === a || run.at[i] !== run.at[i - 1]) out.push([plane.X(i), seconds(run.at[i])]);
      return out;
    }
    const most = 90 / plane.perNs(),
      decade = 10 ** Math.ceil(Math.log10(most));
    const unit = [decade / 10, decade / 5, decade / 2, decade].find(u => u >= most) || decade;
    const digits = plane.perNs() > 1e-5 ? 6 : 3,
      begin = plane.t0 + scroll.scrollLeft / plane.perNs();
    for (let t = Math.floor(begin / unit) * unit; plane.XAt(t) <= W; t += unit)
      out.push([plane.XAt(t), (t / 1e9).toFixed(digits) + 's']);
    return out;
  }

  // hit returns the event at a point of the canvas, or the arrival of the message whose arrow is
  // there,
  // or -1.
  function hit(px, py) {
    const { X, Y } = plane,
      [a, b] = plane.inSight();
    let best = -1,
      least = 100;
    for (let i = a; i < b; i++) {
      if (!plane.seen(run.lane[i])) continue;
      const d = (X(i) - px) ** 2 + (Y(run.lane[i]) - py) ** 2;
      if (d < least) {
        least = d;
        best = i;
      }
    }
    if (best >= 0) return best;
    least = 5;
    for (let i = a; i < Math.min(run.n, b + paint.reachBeyond); i++) {
      const c = run.cause[i];
      if (c < run.first || c >= b) continue;
      const [from, to] = run.ends(c);
      if (!plane.seen(from) || !plane.seen(to)) continue;
      const dx = X(i) - X(c),
        dy = Y(to) - Y(from);
      const k = ((px - X(c)) * dx + (py - Y(from)) * dy) / (dx * dx + dy * dy);
      if (k < 0 || k > 1) continue;
      const d = Math.hypot(X(c) + k * dx - px, Y(from) + k * dy - py);
      if (d < least) {
        least = d;
        best = i;
      }
    }
    if (best >= 0) return best;
    const bar = barAt(px, py);
    return bar ? bar.from : -1;
  }

  const barAt = (px, py) =>
    bars.find(
      bar =>
        plane.seen(bar.lane) &&
        Math.abs(plane.Y(bar.lane) - py) < 10 &&
        plane.X(bar.from) - 4 <= px &&
        (bar.to < 0 || plane.X(bar.to) + 4 >= px),
    );

  // tip returns the tooltip for a point of the canvas.
  function tip(px, py) {
    if (py < plane.head) return paint.faultsAt(px).map(fault => fault.start).join('\n');
    const i = hit(px, py),
      bar = barAt(px, py);
    return [
      i >= 0 ? `#${run.seq[i]} ${seconds(run.at[i])} ${what(i)}` : '',
      bar ? [bar.label, bar.tip].filter(Boolean).join(', ') : '',
    ]
      .filter(Boolean)
      .join('\n');
  }

  function hover(bar) {
    if (bar === hovered) return;
    hovered = bar;
    draw();
  }

  // isOutOfView reports whether the reader would have to scroll to see a lane.
  function isOutOfView(lane) {
    const py = y(lane) - scroll.scrollTop;
    return plane.seen(lane) && (py < plane.head + 6 || py > scroll.clientHeight - 6);
  }

  // show brings an event into view. Unless it is told to jump, it moves as little as it can.
  function show(i, jump = false) {
    const px = x(i),
      room = plane.room();
    const moves = jump || px < scroll.scrollLeft + 40 || px > scroll.scrollLeft + room - 40;
    if (moves || laneRows.subjects(i).some(isOutOfView)) {
      layout(i);
      scroll.scrollTop = 0;
    }
    // What led to a violation matters more than what followed it.
    if (moves) scroll.scrollLeft = px - room * (i === run.broke ? 0.8 : 0.5);
    draw();
  }

  function zoom(by, at = scroll.clientWidth / 2) {
    const inner = () => plane.width() - margin - 80;
    const anchor = (scroll.scrollLeft + at - margin - 20) / inner();
    plane.zoom(by);
    size();
    scroll.scrollLeft = anchor * inner() - at + margin + 20;
    draw();
  }

  function setAxis(time) {
    plane.setAxis(time, view.sel >= 0);
    size();
    show(Math.max(view.sel, run.first), true);
  }

  scroll.addEventListener('scroll', draw);
  new ResizeObserver(() => {
    // A narrower window must not lose the selected event, unless the reader has scrolled away.
    const [px] = place(view.sel);
    const isLost = scroll.clientWidth < px && px <= canvas.clientWidth;
    layout();
    if (isLost) show(view.sel);
    drawNow(); // Resizing has cleared the canvas, and draw would leave it blank for a frame.
  }).observe(scroll);
  canvas.addEventListener('click', e => {
    const i = hit(e.offsetX, e.offsetY);
    if (i < 0) return;
    toggles.set('event', true);
    choose(i);
  });
  canvas.addEventListener('mousemove', e => {
    canvas.title = tip(e.offsetX, e.offsetY);
    canvas.style.cursor = canvas.title ? 'pointer' : '';
    hover(barAt(e.offsetX, e.offsetY) || null);
  });
  canvas.addEventListener('mouseleave', () => hover(null));
  canvas.addEventListener(
    'wheel',
    e => {
      if (e.ctrlKey) {
        e.preventDefault();
        zoom(e.deltaY < 0 ? 1.25 : 0.8, e.offsetX);
      }
    },
    { passive: false },
  );
  window.addEventListener('beforeprint', () => {
    size();
    drawNow();
  });

  // place returns an event's coordinates on the canvas.
  const place = i => [x(i) - scroll.scrollLeft + margin, y(run.lane[i]) - scroll.scrollTop];
  return {
    layout,
    draw,
    drawNow,
    show,
    zoom,
    setAxis,
    place,
    byTime: plane.byTime,
    drawn: () => arrows,
    hovered: () => hovered,
  };
})();
