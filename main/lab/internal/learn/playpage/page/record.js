// The events of the run so far, within bounds, and the viewer's panels for them.

const record = (() => {
  const mostEvents = 40_000; // of any kind: what a rewind finds again
  const mostStates = 2_000; // per node, of the events before those
  const mostShown = 2_500; // the latest events, whose messages the viewer gets

  /** @type {TraceEvent[]} */
  let events = [];
  /** @type {object} */
  let header = {};
  /** @type {object[]} */
  let orders = [];
  /** @type {Viewer | undefined} */
  let viewer;
  let trimAt = 0;

  /** @type {(e: TraceEvent) => boolean} reports whether panels need the event however old it is */
  const lasts = e => !e.to && (e.state !== undefined || e.kind !== 'write');

  /** @type {(recent: number) => TraceEvent[]} that many events, and older ones that last */
  function latest(recent) {
    const start = Math.max(0, events.length - recent);
    /** @type {Map<string | undefined, number>} */
    const counts = new Map();
    const older = [];
    for (let i = start - 1; i >= 0; i--) {
      const e = events[i];
      if (!lasts(e)) continue;
      const count = counts.get(e.node) ?? 0;
      if (count < mostStates) older.push(e);
      counts.set(e.node, count + 1);
    }
    return older.reverse().concat(events.slice(start));
  }

  /** @param {Frame} frame */
  function take(frame) {
    if (frame.reset) [events, orders, trimAt] = [[], [], mostEvents];
    if (frame.rewound) events = events.filter(e => e.seq < frame.seq && e.at <= frame.now);
    for (const e of frame.events ?? []) events.push(e);
    if (events.length > trimAt) {
      events = latest(mostEvents);
      trimAt = events.length + mostEvents / 4;
    }
    header = frame.header ?? header;
    orders = frame.orders ?? orders;
    if (frame.reset || frame.rewound || frame.events?.length || frame.orders) viewer = undefined;
  }

  /** @type {(name?: string) => string} the node of a name such as "raft/0 disk" */
  const nodeOf = name => name?.split(' ')[0] ?? '';

  /** @type {(e: TraceEvent) => string} the node at which an event happens; '' is the network */
  function placeOf(e) {
    if (!e.to) return nodeOf(e.node);
    if (e.kind.includes('dropped') || e.kind === 'held') return '';
    const copied = e.kind === 'duplicated' || e.kind === 'tampered';
    const atServer = e.kind === 'delivered' || e.kind === 'replied' || (copied && e.reply);
    return nodeOf(atServer ? e.to : e.node);
  }

  /**
   * Returns events in the viewer's columns: see pageData in labrpc/labtest/view.
   * @param {TraceEvent[]} list
   */
  function columns(list) {
    const names = new Set(list.flatMap(e => [nodeOf(e.node), nodeOf(e.to)]).filter(Boolean));
    /** @type {(name: string) => number} */
    const late = name => Number(name.startsWith('client'));
    const order = new Intl.Collator('en', { numeric: true });
    const lanes = [...names].sort((a, b) => late(a) - late(b) || order.compare(a, b));
    const strings = [''];
    /** @type {unknown[]} */
    const values = [null];
    /** @type {(s?: string) => number} */
    const string = s => (s ? strings.push(s) - 1 : 0);
    /** @type {(v: unknown) => number} */
    const value = v => (v === undefined ? 0 : values.push(v) - 1);
    /** @type {Map<number | undefined, number>} */
    const sending = new Map();
    list.forEach((e, i) => e.to && sending.set(e.seq, i));
    /** @type {(e: TraceEvent) => string} */
    const peerOf = e => {
      const place = placeOf(e);
      return nodeOf(place === nodeOf(e.node) || (!place && !e.reply) ? e.to : e.node);
    };
    return {
      header,
      orders,
      lanes,
      strings,
      values,
      first: Math.max(0, list.length - mostShown),
      break: -1,
      select: -1,
      seq: list.map((e, i) => e.seq - (list[i - 1]?.seq ?? 0)),
      at: list.map((e, i) => e.at - (list[i - 1]?.at ?? 0)),
      kind: list.map(e => string(e.kind)),
      lane: list.map(e => lanes.indexOf(placeOf(e))),
      peer: list.map(e => (e.to ? lanes.indexOf(peerOf(e)) : -1)),
      method: list.map(e => string(e.method)),
      n: list.map(e => e.n ?? 0),
      copy: list.map(e => e.copy ?? 0),
      bytes: list.map(e => e.bytes ?? 0),
      text: list.map(e => string(e.text)),
      cause: list.map(e => sending.get(e.cause) ?? -1),
      reply: list.map(e => Number(e.reply ?? 0)),
      state: list.map(e => value(e.state)),
      says: list.map(e => value(e.says)),
    };
  }

  /** Returns the viewer's panels. Their links lead to the time of an event. */
  function view() {
    if (viewer) return viewer;
    /** @param {number} i */
    const choose = i => session.seek(made.run.at[i] + 1);
    const made = viewerOf(columns(latest(mostShown)), choose);
    return (viewer = { ...made, choose });
  }

  language.onChange(() => (viewer = undefined)); // it keeps the messages' sentences

  return { take, view, events: () => events };
})();
