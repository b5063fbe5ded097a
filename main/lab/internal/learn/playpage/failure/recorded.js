// A recorded run in the place of the playground's engine: it makes the frames that the stage and
// the pictures draw. Events are indexes into the viewer's run.

/** @type {{failure: any, viewer: string, names: Record<string, string[]>}} see failure.go */
const given = JSON.parse(document.getElementById('given')?.textContent ?? 'null');

const recorded = (() => {
  const mostSought = 300; // of the latest messages, for those that are on their way
  const page = new DOMParser().parseFromString(given.viewer, 'text/html');
  const data = JSON.parse(page.getElementById('data')?.textContent ?? 'null');
  const { run, lenses, brief, faults, serverFields } =
    /** @type {any} */ (viewerOf(data, () => {}));
  const talk = messagesOf(run);
  /** @type {string[]} */
  const lanes = run.lanes;
  const indexes = [...Array(run.n).keys()];

  /** @type {TraceEvent[]} */
  const events = indexes.map(i => {
    const [from, to] = run.method(i) ? run.ends(i) : [run.lane[i], -1];
    const reply = run.isReply(i);
    return { seq: run.seq[i], at: run.at[i], kind: run.kind(i), method: run.method(i), reply,
      node: lanes[reply ? to : from], to: lanes[reply ? from : to], n: run.call(i),
      cause: run.seq[run.cause[i]], state: run.state(i), says: run.content(i) };
  });
  const byLane = lanes.map((_, lane) => indexes.filter(i => run.lane[i] === lane));
  /** The lanes of nodes. Others are goroutines of the test that have stalled. */
  const seated = [...lanes.keys()].filter(lane => !byLane[lane].length ||
    byLane[lane].some(i => run.kind(i) !== 'stall' && run.text(i) !== 'stalled'));

  /** The last event of each instant. */
  const steps = indexes.filter(i => i >= run.first && run.at[i + 1] !== run.at[i]);
  const blamed = run.seq.indexOf(given.failure.event, run.first);
  /** The step that broke the rule, or -1. */
  const broke = blamed < 0 ? -1 : steps.findIndex(i => i >= blamed);

  /** @type {(all: object, what: string) => any} the value under a usual name */
  const named = (all, what) => given.names[what].map(pattern =>
    Object.entries(all).find(([name]) => new RegExp(pattern)
      .test(name.toLowerCase().replaceAll('_', '').replace(/^raft\./, '')))?.[1])
    .find(value => value !== undefined);

  /**
   * Returns the log in a server's fields, unless it is unclear how that counts. It is clear if the
   * log has begun with a placeholder at index 0, which later stands for the snapshot.
   * @param {number} lane
   * @param {number} i
   */
  function logInFields(lane, i) {
    const first = byLane[lane].find(j => run.text(j) === 'fields') ?? i;
    if (named(serverFields.after(lane, first).all, 'log')?.length !== 1) return undefined;
    const { all } = serverFields.after(lane, i);
    const [entries, snapshot = 0] = [named(all, 'log'), named(all, 'snapshot')];
    if (!entries || !Number.isInteger(snapshot) || snapshot < 0 || snapshot > 1e6)
      return undefined;
    /** @type {{log: number[], commands: string[], snapshot: number}} */
    const found = { log: Array(snapshot), commands: [], snapshot };
    for (const [k, entry] of Object.entries(entries)) {
      if (k === '…') continue; // the length of a list that is cut
      const term = named(entry ?? {}, 'term');
      if (typeof term !== 'number' || (k === '0' && term > 0 && !snapshot)) return undefined;
      if (k === '0') continue;
      const command = Object.entries(entry).find(([name]) => /^(command|cmd)$/i.test(name))?.[1];
      found.log[snapshot + Number(k) - 1] = term;
      found.commands[snapshot + Number(k)] = command instanceof Object ? '' : `${command ?? ''}`;
    }
    return found;
  }

  /**
   * Returns what is known of a Raft server: what it has reported, or else what its fields hold,
   * or else what its messages suggest.
   * @param {number} lane
   * @param {number} i
   */
  function raftAt(lane, i) {
    let [state, guess] = [/** @type {any} */ (undefined), true];
    /** @type {number[]} */
    const log = [];
    for (const j of byLane[lane]) {
      if (j > i) break;
      if (guess && state && run.kind(j) === 'restart') state = { ...state, Role: '' };
      const s = run.state(j);
      if (!(s instanceof Object && 'Role' in s && 'LastIndex' in s)) continue;
      [state, guess] = [s, run.text(j).startsWith('guessed from ')];
      if (s.Log) log.length = Math.max(0, s.From - 1);
      for (const entry of s.Log ?? []) log.push(entry.Term);
    }
    const [term, votedFor, commit] = ['currentTerm', 'votedFor', 'commitIndex']
      .map(name => (guess ? serverFields.ofRaft(lane, i, name) : undefined));
    if (!state && term === undefined) return undefined;
    log.length = Math.max(0, state?.LastIndex ?? 0);
    const found = term === undefined ? undefined : logInFields(lane, i);
    const real = found && (commit ?? 0) <= found.log.length ? found : undefined;
    const guessed = Object.entries({ term, votedFor, commit, log: real })
      .filter(([, value]) => guess && value === undefined).map(([name]) => name);
    const facts = { term: term ?? state.Term, votedFor: votedFor ?? state?.VotedFor, guessed, log,
      commit: commit ?? state?.CommitIndex ?? 0, snapshot: state?.SnapshotIndex, ...real };
    // The messages of an earlier term say nothing about the role.
    return { facts, guess, role: state?.Term === facts.term ? String(state.Role) : '' };
  }

  /** @type {(lane: number, i: number) => SceneNode} */
  function nodeAt(lane, i) {
    const [id, raft] = [lanes[lane], raftAt(lane, i)];
    /** @type {Record<string, SceneNode['state']>} after an event of this kind */
    const states = { crash: 'down', pause: 'paused', start: 'up', restart: 'up', resume: 'up' };
    const last = byLane[lane].findLast(j => j <= i && run.kind(j) in states);
    const state = last === undefined ? 'up' : states[run.kind(last)];
    const exited = last !== undefined && run.text(last).startsWith('exits: ');
    const role = raft?.role ? say('view.label.' + raft.role) + (raft.guess ? '?' : '') : '';
    /** @type {Record<string, SceneNode['tone']>} */
    const tones = { leader: 'lead', candidate: 'busy' };
    const group = id.includes('/') ? id.split('/')[0] : '';
    return { id, group, client: id.startsWith('client'), can: [],
      state: exited ? 'up' : state, role: exited ? 'failure.exited' : role,
      tone: tones[raft?.role ?? ''], facts: raft?.facts };
  }

  /** @type {(m: ChatMessage, i: number) => Message & {lost: boolean}} as it is after event i */
  function messageOf(m, i) {
    const [end] = run.arrivals(m.i);
    const { seq, at, method = '', reply, says } = events[m.i];
    const lost = talk.fate(m, i).name === 'lost';
    // One that has arrived stays short of its receiver's face.
    const due = end === undefined || lost ? at : at + 1.5 * (run.at[end] - at);
    return { id: String(m.i), seq, from: lanes[m.from], to: lanes[m.to], method, reply, says,
      sent: at, due, can: [], lost };
  }

  /** @type {(i: number) => [string, string][]} the links between servers that faults have cut */
  function cutsAt(i) {
    /** @type {object[]} */
    const active = faults.activeAt(i);
    const servers = lanes.filter(name => !name.startsWith('client'));
    /** @type {[string, string][]} */
    const cuts = [];
    for (const from of servers)
      for (const to of servers)
        if (active.some(fault => faults.cuts(fault, from, to))) cuts.push([from, to]);
    return cuts;
  }

  /** Returns the frame after a step, and the last message that it sends, delivers or loses. */
  function frameAt(/** @type {number} */ step) {
    const [i, before] = [steps[step], steps[step - 1] ?? run.first - 1];
    const now = indexes.slice(before + 1, i + 1);
    const own = talk.about(step === broke && talk.about(blamed) ? blamed
      : (now.findLast(talk.about) ?? -1));
    const sent = talk.all.slice(Math.max(0, talk.sentBy(i) - mostSought), talk.sentBy(i));
    const flying = sent.filter(m => m !== own && /flying|overdue/.test(talk.fate(m, i).name));
    const message = own && messageOf(own, i);
    const messages = [...(message ? [message] : []), ...flying.map(m => messageOf(m, i))];
    /** @type {Frame} */
    const frame = { lab: '', setup: '', now: run.at[i], seq: run.seq[i], limit: 0, rewound: true,
      nodes: seated.map(lane => nodeAt(lane, i)), messages, cuts: cutsAt(i), panels: [],
      actions: [], done: 0, verdict: { state: 'ok' } };
    return { frame, message, events: events.slice(0, i + 1) };
  }

  return {
    run, steps, broke, frameAt, brief, faults, whole: Boolean(data.footer),
    /** @type {(name: string) => any} a lens of the viewer, if it applies: see lens.js */
    lens: name => lenses.find((/** @type {any} */ l) => l.name === name && l.sees()),
    /** @type {(id: string) => {all: Record<string, any>, changed: object, read: number}} */
    fields: id => serverFields.after(lanes.indexOf(id), steps[session.step]),
    /** @type {any[]} the clients' operations: see operations.js */
    operations: lenses.find((/** @type {any} */ lens) => lens.ops)?.ops ?? [],
  };
})();

// What the stage and the pictures need of the playground's session.js, scene.js and inspector.js.

const session = {
  site: { own: true },
  lab: { id: '' },
  setup: { id: '' },
  step: 0,
  frame: /** @type {Frame} */ ({}),
  /** @type {TraceEvent[]} */
  events: [],
  /** @type {Message | undefined} */
  message: undefined,
  selected: '',
  opened: false,
  running: false,
  changed: () => {},
  moment: () => Infinity,
  /** @param {string} id */
  select(id) {
    session.selected = id;
    session.changed();
  },
  /** @param {string} id */
  selectMessage(id) {
    session.message = session.frame.messages.find(m => m.id === id);
    session.changed();
  },
};
const tick = 0;
const scene = { current: () => undefined, began: () => 0 };
const inspector = { focus: () => byId('inspector').focus() };
