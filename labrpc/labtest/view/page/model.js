// The run: the columns of the page's data, and what follows from them. An event is an index, -1
// none.
const run = (() => {
  const p = data;
  // A run that only computes has no nodes, and maybe no events. Go encodes an empty list as null.
  for (const key of Object.keys(p)) if (key !== 'footer') p[key] ??= [];
  const n = p.seq.length;
  const sums = (a, out) => {
    let x = 0;
    for (let i = 0; i < n; i++) out[i] = x += a[i];
    return out;
  };
  const seq = sums(p.seq, new Int32Array(n)),
    at = sums(p.at, new Float64Array(n));
  const cause = Int32Array.from(p.cause),
    lane = Int32Array.from(p.lane),
    peer = Int32Array.from(p.peer);

  // An event's neighbours in its lane, and the arrivals of the message it sent.
  const before = new Int32Array(n).fill(-1),
    after = new Int32Array(n).fill(-1),
    last = new Int32Array(p.lanes.length).fill(-1);
  const arrivals = new Map();
  for (let i = 0; i < n; i++) {
    const l = lane[i];
    if (l >= 0) {
      before[i] = last[l];
      if (last[l] >= 0) after[last[l]] = i;
      last[l] = i;
    }
    if (cause[i] >= 0) {
      if (!arrivals.has(cause[i])) arrivals.set(cause[i], []);
      arrivals.get(cause[i]).push(i);
    }
  }
  const kind = i => p.strings[p.kind[i]],
    method = i => p.strings[p.method[i]],
    text = i => p.strings[p.text[i]];
  const state = i => p.values[p.state[i]];
  const isMessage = i => peer[i] >= 0 || method(i) !== '';
  // The content of the message that an event belongs to.
  const content = i =>
    p.says[i]
      ? p.values[p.says[i]]
      : cause[i] >= 0 && p.says[cause[i]]
        ? p.values[p.says[cause[i]]]
        : null;
  const from = i => (p.reply[i] ? 'to' : 'from');

  // The sender's and the receiver's lane of an event's message.
  const ends = i => {
    if (lane[i] < 0) return cause[i] >= 0 ? ends(cause[i]) : [-1, peer[i]];
    const leaves = ['sent', 'replied', 'duplicated', 'tampered', 'failed'].includes(kind(i));
    return leaves ? [lane[i], peer[i]] : [peer[i], lane[i]];
  };

  const term = i => {
    for (const x of [content(i), state(i)])
      if (x && typeof x === 'object' && typeof x.Term === 'number') return x.Term;
    return null;
  };

  // reach marks the events that happened before an event, or that it happened before.
  const reach = (i, back) => {
    const seen = new Uint8Array(n),
      todo = [i];
    const visit = j => {
      if (j >= 0 && !seen[j]) {
        seen[j] = 1;
        todo.push(j);
      }
    };
    seen[i] = 1;
    while (todo.length) {
      const j = todo.pop();
      if (back) {
        visit(lane[j] >= 0 ? before[j] : -1);
        visit(cause[j]);
      } else {
        visit(lane[j] >= 0 ? after[j] : -1);
        (arrivals.get(j) || []).forEach(visit);
      }
    }
    return seen;
  };

  // What a node did in the instant of an event, up to the next message that reached it.
  const consequences = i => {
    const out = [];
    for (
      let j = after[i];
      j >= 0 && at[j] === at[i] && cause[j] < 0 && out.length < 40;
      j = after[j]
    )
      out.push(j);
    return out;
  };

  /** @type {(i: number) => string} "#12" for event 12, and "#12.1" for the next row with it */
  const address = i => {
    const later = i - seq.indexOf(seq[i], Math.min(i, p.first));
    return '#' + seq[i] + (later ? '.' + later : '');
  };

  /** @type {(hash: string) => number} the row with an address, or -1 */
  const addressed = hash => {
    const [number, later = 0] = hash.slice(1).split('.').map(Number);
    const i = seq.indexOf(number, p.first) + later;
    return i >= p.first && seq[i] === number && address(i) === hash ? i : -1;
  };

  return {
    address,
    addressed,
    n,
    first: p.first,
    broke: p.break,
    select: p.select,
    header: p.header,
    footer: p.footer,
    orders: p.orders || [],
    bands: p.bands || [],
    told: p.told || [],
    leadUp: p.leadUp || [],
    calls: p.calls || {},
    concerned: p.concerned || [],
    lanes: p.lanes,
    names: p.names || p.lanes,
    seq,
    at,
    lane,
    peer,
    cause,
    before,
    after,
    kind,
    method,
    text,
    state,
    content,
    isMessage,
    ends,
    term,
    reach,
    consequences,
    from,
    arrivals: i => arrivals.get(i) || [],
    call: i => p.n[i],
    copy: i => p.copy[i],
    bytes: i => p.bytes[i],
    isReply: i => !!p.reply[i],
    isShown: i => kind(i) === 'shown',
    laneNamed: name => p.lanes.indexOf(name),
    // The first event at or after a time.
    since: t => {
      let a = 0,
        b = n;
      while (a < b) {
        const m = (a + b) >> 1;
        if (at[m] < t) a = m + 1;
        else b = m;
      }
      return a;
    },
  };
})();

const seconds = ns => (ns / 1e9).toFixed(6) + 's';

// brief renders a value in one line, without type names.
function brief(v, most = 80) {
  const say = x => {
    if (x === null || typeof x === 'number' || typeof x === 'boolean') return String(x);
    if (typeof x === 'string') return JSON.stringify(x);
    if (Array.isArray(x)) return '[' + x.map(say).join(' ') + ']';
    return (
      '{' +
      Object.entries(x)
        .filter(([k]) => k !== '_')
        .map(([k, y]) => k + ':' + say(y))
        .join(' ') +
      '}'
    );
  };
  const s = say(v);
  return s.length > most ? s.slice(0, most - 1) + '…' : s;
}

// crashWords describes a crash by its mode, which says what becomes of writes that are not synced.
const crashWords = {
  '': 'crashes',
  keep: 'crashes',
  lose: 'crashes, losing unsynced writes',
  torn: 'crashes, losing some unsynced bytes',
  zeros: 'crashes, and unsynced bytes turn to zeros',
};

// what describes an event in a few words.
function what(i) {
  const [a, b] = run.isMessage(i) ? run.ends(i) : [-1, -1],
    kind = run.kind(i);
  if (run.method(i)) {
    const way = (a >= 0 ? run.names[a] : '') + '→' + (b >= 0 ? run.names[b] : '');
    return `${kind} ${way} ${run.method(i)}${run.isReply(i) ? ' reply' : ''} #${run.call(i)}${run.copy(i) ? ' copy ' + run.copy(i) : ''}${run.text(i) ? ' (' + run.text(i) + ')' : ''}`;
  }
  const change = faults.changeAt(i);
  if (change) return `fault ${change.begins ? 'began' : 'ended'}: ${change.text}`;
  const who = run.lane[i] >= 0 ? run.names[run.lane[i]] + ' ' : '';
  if (kind === 'crash') return who + (crashWords[run.text(i)] ?? run.text(i));
  const state = run.state(i);
  const said =
    (state !== null && typeof state === 'object') || kind === 'invoke' || kind === 'return'
      ? lenses.map(l => l.say && l.say(i)).find(s => s)
      : '';
  if (said) return `${who}${said}`;
  return `${who}${run.isShown(i) ? '' : kind + ' '}${run.text(i)}${state !== null ? ' ' + brief(state) : ''}`;
}
