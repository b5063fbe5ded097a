// The layers of the diagram, from back to front.
const paint = (() => {
  const { margin, X, Y } = plane,
    color = ink.color;
  const arrowsAtOnce = 5000,
    reachBeyond = 4000; // events
  const losses = new Set(['dropped', 'reply-dropped']);
  const alarms = new Set(['crash', 'violation', 'failed']),
    quiet = new Set(['report', 'shown']);

  const stretches = faults.stretches();

  // clipped returns the part of a period's extent that is on the canvas.
  function clipped(period, W) {
    if (period.toRow <= run.first) return [0, 0]; // It ended before the page begins.
    const [from, to] = plane.extent(period);
    return [Math.max(margin, from), Math.min(W, Math.max(to, from + 2))];
  }

  // A label goes beside its lane's line. Only if lanes are too low for that, it goes on the line.
  const labelOffset = () => (plane.laneHeight() >= 21 ? 11 : 0);

  // bands shades the lanes of nodes that are down, paused or under a fault. Overlapping faults do
  // not add up.
  function bands(g, W) {
    const until = new Map(),
      height = plane.laneHeight();
    for (const band of run.bands) {
      const [from, to] = clipped(band, W);
      if (to <= from) continue;
      g.fillStyle = color(band.Down ? '--down' : '--fault');
      for (const lane of faults.shadedLanes(band)) {
        if (!plane.seen(lane)) continue;
        const key = (band.Down ? 'down ' : '') + lane,
          start = Math.max(from, until.get(key) ?? 0);
        if (to <= start) continue;
        g.fillRect(start, Y(lane) - height / 2 + 1, to - start, height - 2);
        until.set(key, to);
      }
      if (band.groups) partition(g, band, from, to);
    }
  }

  // partition draws a dashed line between neighbouring lanes that a partition separates. It
  // ignores lanes that still hear everybody, such as a bridge between the sides.
  function partition(g, fault, from, to) {
    const isCutOff = lane => run.lanes.some(other => faults.cuts(fault, run.lanes[lane], other));
    const order = plane.order().filter(lane => fault.Lanes?.includes(lane) && isCutOff(lane));
    g.strokeStyle = color('--warn');
    g.lineWidth = 1;
    g.setLineDash([7, 4]);
    for (let row = 1; row < order.length; row++) {
      if (!faults.cuts(fault, run.lanes[order[row - 1]], run.lanes[order[row]])) continue;
      g.stroke(new Path2D(`M${from} ${Y(order[row]) - plane.laneHeight() / 2} H${to}`));
    }
    g.setLineDash([]);
  }

  // states draws the lanes, and on them the states of their nodes. It returns the labels.
  function states(g, W, segments, [a, b]) {
    const labels = [],
      end = X(plane.last);
    for (const lane of plane.order()) {
      g.strokeStyle = color('--line');
      g.lineWidth = 1;
      g.beginPath();
      g.moveTo(margin, Y(lane));
      g.lineTo(Math.min(W, end), Y(lane));
      g.stroke();
      const list = segments[lane];
      for (
        let k = Math.max(0, upTo((list.starts ||= list.map(s => s.i)), a) - 1);
        k < list.length && list[k].i < b;
        k++
      ) {
        const s = list[k],
          from = Math.max(margin, X(Math.max(s.i, run.first)));
        const to = k + 1 < list.length ? X(list[k + 1].i) : end;
        if (to < from) continue;
        g.fillStyle = s.fill || color(s.color);
        g.fillRect(
          from,
          Y(lane) - (s.strong ? 3.5 : 2),
          Math.min(W, to) - from,
          s.strong ? 7 : 4,
        );
        const label = s.down ? caption('down') : s.label;
        if (to - from > 7 * label.length + 4)
          labels.push([label, from + 3, Y(lane) + labelOffset(), '--faint']);
      }
    }
    return labels;
  }

  // spans draws what takes time, such as an operation. It returns the labels.
  function spans(g, W, bars, [a, b]) {
    const labels = [],
      end = X(plane.last);
    for (const bar of bars) {
      if (bar.from >= b) break;
      if (!plane.seen(bar.lane) || (bar.to >= 0 && bar.to < a)) continue;
      const from = Math.max(margin, X(Math.max(bar.from, run.first))),
        to = bar.to >= 0 ? X(bar.to) : end;
      if (to < margin || from > W) continue;
      const odd = bar.hollow || bar.repeat;
      const edge = bar.bad ? '--bad' : odd ? '--warn' : bar.faint ? '--faint' : '--accent';
      g.globalAlpha = view.dims(bar.from) ? 0.3 : 1;
      g.fillStyle = color('--panel');
      g.strokeStyle = color(edge);
      g.lineWidth = bar.bad || bar.repeat ? 2 : 1;
      g.beginPath();
      g.roundRect(from, Y(bar.lane) - 6, Math.max(3, Math.min(W + 9, to) - from), 12, 4);
      if (!bar.hollow) g.fill();
      g.stroke();
      if (bar.point >= 0) diamond(g, X(bar.point), Y(bar.lane) - 6);
      g.globalAlpha = 1;
      const next = bar.next >= 0 ? X(bar.next) : Infinity;
      labels.push([
        bar.label,
        from + 1,
        Y(bar.lane) - labelOffset() - 1,
        bar.bad ? '--bad' : bar.faint ? '--faint' : '--fore',
        Math.min(W, next) - from - 6,
      ]);
    }
    return labels;
  }

  function diamond(g, x, y) {
    g.fillStyle = color('--accent');
    g.beginPath();
    g.moveTo(x - 4, y);
    g.lineTo(x, y - 4);
    g.lineTo(x + 4, y);
    g.lineTo(x, y + 4);
    g.fill();
  }

  /**
   * Returns the label of a request's arrow: its method, in the gap next to the sender's lane.
   * @type {(method: string, x1: number, y1: number, x2: number, y2: number) => any[]}
   */
  function arrowLabel(method, x1, y1, x2, y2) {
    const name = method.split('.').at(-1),
      part = plane.laneHeight() / 2 / Math.abs(y2 - y1);
    return [name, x1 + (x2 - x1) * part + 4, y1 + (y2 - y1) * part, '--request'];
  }

  // messages draws an arrow per message; a lost one ends half way. It returns how many it drew,
  // how many it skipped, and the labels of the requests if there is room for them.
  function messages(g, [a, b]) {
    let drawn = 0,
      left = 0;
    const labels = [],
      hasRoom = labelOffset() > 0 && b - a < plane.room() / 4;
    const till = Math.min(run.n, b + reachBeyond);
    const every = Math.max(1, Math.ceil((till - a) / 3 / arrowsAtOnce));
    for (let i = a; i < till; i++) {
      const c = run.cause[i];
      if (c < run.first || c >= b) continue;
      const [from, to] = run.ends(c);
      if (!plane.seen(from) || !plane.seen(to) || run.kind(i) === 'held') continue;
      const lost = losses.has(run.kind(i)),
        chosen = i === view.sel || c === view.sel;
      const odd = run.copy(i) > 0 || run.kind(c) !== (run.isReply(c) ? 'replied' : 'sent');
      if (every > 1 && !lost && !chosen && !odd && c % every) {
        left++;
        continue;
      }
      drawn++;
      // The label of a lost request would hide the cross at its end.
      if (hasRoom && c >= a && from !== to && !lost && !run.isReply(c) && !view.dims(c))
        labels.push(arrowLabel(run.method(c), X(c), Y(from), X(i), Y(to)));
      g.globalAlpha = view.dims(c) && view.dims(i) ? 0.12 : 1;
      g.lineWidth = chosen ? 2.5 : 1;
      arrow(g, X(c), Y(from), X(i), Y(to), {
        lost,
        head: every < 3,
        color: lost
          ? '--bad'
          : run.copy(i) > 0 || run.kind(c) === 'tampered'
            ? '--extra'
            : run.isReply(i)
              ? '--reply'
              : '--request',
        dash: run.copy(i) > 0 ? [2, 3] : run.isReply(i) ? [5, 3] : [],
      });
    }
    g.globalAlpha = 1;
    return [drawn, left, labels];
  }

  function arrow(g, x1, y1, x2, y2, how) {
    if (how.lost) {
      y2 = y1 + (y2 - y1) * 0.6;
      x2 = Math.max(x2, x1 + 6);
    }
    g.strokeStyle = g.fillStyle = color(how.color);
    g.setLineDash(how.dash);
    g.beginPath();
    g.moveTo(x1, y1);
    g.lineTo(x2, y2);
    g.stroke();
    g.setLineDash([]);
    if (how.lost) {
      g.lineWidth = 2;
      g.beginPath();
      for (const d of [-4, 4]) {
        g.moveTo(x2 - 4, y2 - d);
        g.lineTo(x2 + 4, y2 + d);
      }
      g.stroke();
    } else if (how.head) {
      const d = Math.atan2(y2 - y1, x2 - x1);
      g.beginPath();
      g.moveTo(x2, y2);
      for (const turn of [-0.35, 0.35])
        g.lineTo(x2 - 8 * Math.cos(d + turn), y2 - 8 * Math.sin(d + turn));
      g.fill();
    }
  }

  function events(g, W, [a, b]) {
    const taken = new Map(),
      dense = b - a > 2 * W;
    for (let i = a; i < b; i++) {
      const lane = run.lane[i];
      if (!plane.seen(lane)) continue;
      const px = Math.round(X(i)),
        py = Y(lane),
        kind = run.kind(i);
      if (plane.byTime() && i !== view.sel && taken.get(lane) === px) continue;
      taken.set(lane, px);
      g.globalAlpha = view.dims(i) ? 0.18 : 1;
      g.fillStyle = color(alarms.has(kind) ? '--bad' : quiet.has(kind) ? '--faint' : '--fore');
      g.beginPath();
      if (kind === 'crash') g.rect(px - 1.5, py - 12, 3, 24);
      else if (kind === 'start' || kind === 'restart') {
        g.moveTo(px - 4, py - 5);
        g.lineTo(px + 5, py);
        g.lineTo(px - 4, py + 5);
      } else g.arc(px, py, dense ? 1.2 : quiet.has(kind) ? 2 : 2.8, 0, 7);
      g.fill();
    }
    g.globalAlpha = 1;
  }

  // sequence joins the points of a linearization and numbers them.
  function sequence(g, points) {
    if (!points.length) return;
    let before = -Infinity;
    const spots = points.map(p => {
      before = Math.max(X(p.at), before + 5); // several may share an event
      return [before, Y(p.lane) - 6];
    });
    g.strokeStyle = color('--accent');
    g.lineWidth = 2;
    g.beginPath();
    spots.forEach(([x, y]) => g.lineTo(x, y));
    g.stroke();
    spots.forEach(([x, y], k) => {
      diamond(g, x, y);
      if (!k || x - spots[k - 1][0] > 14 || y !== spots[k - 1][1])
        ink.label(g, String(k + 1), x - 3, y + 17, color('--accent'));
    });
  }

  // rules marks the event at which the check failed, and the selected event.
  function rules(g, H) {
    const rule = (i, name, dash) => {
      if (i < run.first || X(i) < margin) return;
      g.strokeStyle = color(name);
      g.lineWidth = 1.5;
      g.setLineDash(dash);
      g.beginPath();
      g.moveTo(X(i), plane.head);
      g.lineTo(X(i), H);
      g.stroke();
      g.setLineDash([]);
    };
    rule(run.broke, '--bad', []);
    rule(view.sel, '--accent', [3, 3]);
    const lane = run.lane[view.sel];
    if (!plane.seen(lane)) return;
    g.strokeStyle = color('--accent');
    g.lineWidth = 2.5;
    g.beginPath();
    g.arc(X(view.sel), Y(lane), 7, 0, 7);
    g.stroke();
  }

  // faultRow draws one bar for each stretch of the run with the same faults, the latest first. It
  // uses their sentences if there is room, and otherwise their short labels.
  function faultRow(g, W) {
    for (const stretch of stretches) {
      const [from, to] = clipped(stretch, W);
      if (to <= from) continue;
      g.fillStyle = color('--fault');
      g.fillRect(from, plane.top, Math.max(1, to - from - 1), plane.faultHeight);
      const active = stretch.active.toReversed(),
        room = to - from - 8;
      const sentences = active.map(fault => fault.start).join(' · '),
        labels = [...new Set(active.map(fault => fault.label))].join(' · ');
      const text = g.measureText(sentences).width <= room ? sentences : ink.fit(g, labels, room);
      g.fillStyle = color('--fore');
      g.fillText(text, from + 4, plane.top + plane.faultHeight / 2);
    }
  }

  // faultsAt returns the faults whose bar is at a point of the row of faults.
  function faultsAt(px) {
    const stretch = stretches.findLast(s => plane.extent(s)[0] <= px);
    return stretch && px <= plane.extent(stretch)[1] ? stretch.active : [];
  }

  // head draws the time scale and the faults above the lanes.
  function head(g, W, ticks) {
    g.fillStyle = color('--back');
    g.fillRect(0, 0, W, plane.head);
    faultRow(g, W);
    let free = margin;
    const broke = run.broke >= 0 ? X(run.broke) : -1,
      shown = broke >= margin && broke < W;
    const flag = Math.min(W - 62, broke - 4);
    g.fillStyle = color('--faint');
    for (const [px, text] of ticks) {
      if (px < free || px > W - 70 || (shown && px > flag - 72 && px < flag + 62)) continue;
      g.fillText(text, px, 9);
      g.fillRect(px, 17, 1, 5);
      free = px + 90;
    }
    if (shown) {
      g.fillStyle = color('--bad');
      g.fillText('▼ ' + say('view.broken'), flag, 9);
    }
  }

  function names(g, H) {
    g.fillStyle = color('--panel');
    g.fillRect(0, 0, margin - 8, H);
    for (const lane of plane.order()) {
      if (Y(lane) < plane.head) continue;
      const name = run.names[lane];
      const isSelected = run.lane[view.sel] === lane,
        isConcerned = run.concerned.includes(lane);
      g.font = isSelected || isConcerned ? 'bold ' + ink.font : ink.font;
      g.fillStyle = color(isConcerned ? '--bad' : isSelected ? '--accent' : '--fore');
      g.fillText(name.length > 15 ? '…' + name.slice(-14) : name, 6, Y(lane));
    }
    g.font = ink.font;
    g.fillStyle = color('--panel');
    g.fillRect(0, 0, margin - 8, plane.head);
    g.fillStyle = color('--faint');
    g.fillText(plane.byTime() ? say('view.by-time') : say('view.by-event'), 6, 9);
    if (faults.all.length) g.fillText(say('view.faults'), 6, plane.top + plane.faultHeight / 2);
  }

  // labels writes the texts, but for those that would overlap an earlier one.
  function labels(g, all) {
    const written = [];
    for (const [whole, x, y, name, width = Infinity] of all) {
      const text = ink.fit(g, whole, width);
      if (!text) continue;
      const end = x + g.measureText(text).width;
      if (written.some(l => l.x < end && x < l.end && Math.abs(l.y - y) < 10)) continue;
      written.push({ x, y, end });
      if (!labelOffset()) {
        g.fillStyle = color('--back');
        g.fillRect(x - 1, y - 5, end - x + 2, 10);
      }
      ink.label(g, text, x, y, color(name));
    }
  }

  return {
    bands,
    states,
    spans,
    messages,
    events,
    sequence,
    rules,
    head,
    faultsAt,
    names,
    labels,
    reachBeyond,
  };
})();
