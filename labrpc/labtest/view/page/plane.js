// The diagram's geometry: a row per lane; a column per event, or virtual time to scale. x and y
// are
// coordinates in the whole diagram, X and Y those on the canvas, which shows a part of it.
const plane = (() => {
  const scroll = document.getElementById('scroll');
  const isNarrow = innerWidth < 600;
  const longestName = run.names.reduce((most, name) => Math.max(most, name.length), 8);
  const margin = 20 + Math.ceil(6.7 * Math.min(longestName, 15)),
    top = 24,
    faultHeight = 17,
    widest = 2e7; // px
  const last = Math.max(run.first, run.n - 1);
  const t0 = run.at[run.first] || 0,
    t1 = Math.max(run.at[last] || 0, t0 + 1);
  let byTime = false,
    perEvent = isNarrow ? 8 : 13,
    laneHeight = 40,
    perNs = 1e-7,
    left = 0,
    above = 0;
  let order = [],
    rowOf = new Int32Array(run.lanes.length).fill(-1);

  const x = i => (byTime ? (run.at[i] - t0) * perNs : (i - run.first) * perEvent) + 20;
  const xAt = t => (t - t0) * perNs + 20;
  const head = top + (faults.all.length ? faultHeight + 1 : 0);
  const y = lane => head + rowOf[lane] * laneHeight + laneHeight / 2;
  const room = () => scroll.clientWidth - margin;
  const narrowest = () => (room() - 80) / (byTime ? t1 - t0 : Math.max(1, run.n - run.first));

  return {
    margin,
    top,
    faultHeight,
    last,
    t0,
    t1,
    head,
    x,
    y,
    room,
    X: i => x(i) - left,
    Y: lane => y(lane) - above,
    XAt: t => xAt(t) - left,
    // extent returns the X at which a period begins and ends. It may outlast the run.
    extent: ({ fromRow, toRow }) => [
      x(fromRow) - left,
      toRow < run.n ? x(toRow) - left : Infinity,
    ],
    laneHeight: () => laneHeight,
    width: () => Math.min(widest, margin + x(last) + 60),
    height: () => Math.floor(head + order.length * laneHeight),
    byTime: () => byTime,
    perNs: () => perNs,
    order: () => order,
    seen: lane => lane >= 0 && rowOf[lane] >= 0,

    setRows(rows) {
      order = rows.order;
      laneHeight = rows.height;
      rowOf.fill(-1);
      order.forEach((lane, row) => {
        rowOf[lane] = row;
      });
    },
    setAxis(time, fine) {
      byTime = time;
      if (time && fine) perNs = Math.min(widest / (t1 - t0), Math.max(narrowest(), 60 / 1e6));
    },
    // look reads the scroll position.
    look() {
      left = scroll.scrollLeft - margin;
      above = scroll.scrollTop;
    },
    zoom(by) {
      if (byTime) perNs = Math.min(widest / (t1 - t0), Math.max(narrowest(), perNs * by));
      else
        perEvent = Math.min(
          60,
          widest / Math.max(1, run.n - run.first),
          Math.max(narrowest(), perEvent * by),
        );
    },
    // inSight is the range of events whose columns are on the canvas.
    inSight() {
      const a = scroll.scrollLeft,
        b = a + room();
      const [from, to] = byTime
        ? [run.since(t0 + (a - 40) / perNs), run.since(t0 + (b + 20) / perNs) + 1]
        : [
            Math.floor((a - 20) / perEvent) + run.first - 1,
            Math.ceil(b / perEvent) + run.first + 1,
          ];
      return [Math.max(run.first, from), Math.min(run.n, to)];
    },
  };
})();
