// What the pictures of the generals, Paxos and PBFT share: lies, the traitors' standing orders,
// slips of paper, and the clients.

/** @typedef {{Client: number, N: number, Op: {Read: boolean, Key: string, Value: string}}} Wish */

const agreement = (() => {
  /**
   * What a message does not say of itself, by its content: whether a traitor has changed it, and
   * which request of a client it answers.
   * @type {WeakMap<object, {lie: boolean, answers?: Wish}>}
   */
  const background = new WeakMap();
  /** @type {Map<string, Wish>} the clients' requests, by "client number" */
  const wishes = new Map();
  /** @type {WeakSet<TraceEvent>} */
  const seen = new WeakSet();

  /** @type {(says: any) => boolean} */
  const isLie = says => background.get(says)?.lie ?? false;

  /** @type {(e: TraceEvent) => string} */
  const callOf = e => `${e.node} ${e.to} ${e.n}`;

  /** Finds the background of the new events' messages, and of those in flight. */
  function investigate() {
    const { events, frame } = session;
    const lying = new Set(frame.extra?.lies);
    for (const e of events.slice(events.findLastIndex(e => seen.has(e)) + 1)) {
      seen.add(e);
      /** @type {any} */
      const says = e.says;
      if (!says) continue;
      const sent = e.kind === 'duplicated'
        ? events.findLast(first => first.kind === 'sent' && callOf(first) === callOf(e))
        : e;
      if (says.Op) wishes.set(`${e.node} ${says.N}`, says);
      const answers = e.method === 'Client.Reply' ? wishes.get(`${e.to} ${says.N}`) : undefined;
      background.set(says, { lie: lying.has(sent?.seq), answers });
    }
    for (const { seq, says } of frame.messages) {
      const known = background.get(Object(events.findLast(e => e.seq === seq && e.to)?.says));
      if (says && known) background.set(says, known);
    }
  }

  /**
   * Calls a function with each event. A message's arrival comes with what it says.
   * @param {(e: TraceEvent, content: any) => void} see gets that, or else the event's state
   */
  function replay(see) {
    const said = new Map();
    for (const e of session.events) {
      if (e.says) said.set(e.seq, e.says);
      const content = e.kind === 'delivered' ? said.get(e.cause) : (e.says ?? e.state);
      if (content || !e.to) see(e, content);
    }
  }

  /** @type {(id: string) => HTMLElement} the head of a node's row */
  function rowHead(id) {
    const node = session.frame.nodes.find(n => n.id === id);
    return h('th', { scope: 'row' }, node && cast.label(node));
  }

  /** @type {(key: string) => HTMLElement} a word on the corner of a slip */
  const stamp = key => h('em', {}, say(key));

  /** @type {(look: string, ...content: Child[]) => HTMLElement} a lie also bears that word */
  const slip = (look, ...content) =>
    h('span', { class: 'slip ' + look }, content,
      look.split(' ').includes('lie') ? stamp('play.agreement.lie') : '');

  /** @type {(value: string) => boolean} reports whether it is the traitors' own: see forgeValue */
  const isForged = value =>
    value === 'forged' &&
    !session.events.some(e => e.kind === 'invoke' && Object(e.state).Value === value);

  /** @type {(value: string) => string} */
  const valueOf = value => (isForged(value) ? say('play.agreement.forged') : value);

  /** @type {(wish: Pick<Wish, 'N' | 'Op'>) => string} */
  function wordsFor({ N, Op }) {
    if (!N) return say('play.agreement.null');
    return Op.Read ? say('play.agreement.read', { key: Op.Key })
      : `${Op.Key}=${valueOf(Op.Value)}`;
  }

  /** Writes each client's latest request below it, with the answer. */
  function noteClients() {
    for (const { id } of session.frame.nodes.filter(n => n.client)) {
      const own = session.events.findLast(e => e.node === id && /^(invoke|return)$/.test(e.kind));
      /** @type {any} */
      const Op = session.events.findLast(e => e.node === id && e.kind === 'invoke')?.state;
      if (!Op) continue;
      const answer = Op.Read ? ` → ${valueOf(String(own?.state ?? ''))}` : ' ✓';
      const outcome = own?.kind === 'return' ? answer : ' …';
      write(stage.seat(id).note, wordsFor({ N: 1, Op }) + outcome);
    }
  }

  /** @returns {HTMLElement[]} what each traitor tells whom, unless that is the truth */
  function standingOrders() {
    const { lab, frame } = session;
    const usual = lab.controls.find(c => c.op === 'tell')?.fields?.at(-1)?.default;
    /** @type {Map<string, Record<string, Value | undefined>>} by traitor and receiver */
    const orders = new Map();
    for (const { op, node = '', arg } of frame.actions.slice(0, frame.done))
      if (op === 'tell')
        orders.set(node, { ...orders.get(node), [String(arg?.to)]: arg?.says ?? usual });
    const comma = language.current() === 'zh' ? '、' : ', ';
    return [...orders].map(([node, all]) => {
      const deceived = Object.keys(all).sort().filter(to => all[to] !== 'truth');
      const items = [...new Set(deceived.map(to => all[to]))].map(says => {
        const to = deceived.filter(id => all[id] === says).join(comma);
        const what = say(`play.${lab.id}.op.tell.says.${says}`);
        return h('span', {}, told('play.agreement.to', { to, what }));
      });
      const title = h('b', {}, told('play.agreement.you', { node }));
      return items.length ? h('p', {}, title, items) : h('p');
    });
  }

  /** Returns the node whose row stands out: the selected one, or whom the selected lie is for. */
  function watched() {
    const { message, selected } = session;
    return !message ? selected : isLie(message.says) ? message.to : '';
  }

  /**
   * Makes a picture: the clients, the ring of servers, and a board with a legend.
   * @param {() => Parameters<typeof legend>[0]} signs for the legend
   * @param {() => Child[]} board is called whenever something has happened
   * @returns {NonNullable<Picture['mount']>}
   */
  const mount = (signs, board) => host => {
    const { nodes } = session.frame;
    const [clients, servers] = [nodes.filter(n => n.client), nodes.filter(n => !n.client)];
    const [sheet, orders] = [h('div', { class: 'slate' }), h('div', { class: 'orders' })];
    host.classList.add('agreement');
    host.append(
      h('div', { class: 'council' }, clients.length ? stage.row(clients) : '',
        stage.ring(servers)),
      h('div', {}, sheet, legend(signs()), orders),
    );
    for (const { id } of servers)
      stage.seat(id).badge.after(h('span', { class: 'you' }, say('play.agreement.traitor')));
    const differs = watcher();
    let row = '';
    return frame => {
      investigate();
      const looks = JSON.stringify([frame.done, frame.extra?.battle, frame.nodes.map(cast.moods)]);
      if (differs(session.events.at(-1), frame.verdict.state, looks)) {
        refill(sheet, ...board());
        refill(orders, ...standingOrders());
        noteClients();
      }
      if (!scene.isUnderway()) row = watched();
      for (const tr of sheet.querySelectorAll('tr'))
        tr.classList.toggle('watched', tr.dataset.key === row);
    };
  };

  /** @type {NonNullable<Picture['tones']>} a traitor who leads keeps the crown */
  const tones = ({ tone, role = '' }) =>
    tone === 'bad' && /\.(commander|proposer|primary)$/.test(role) ? [tone, 'lead'] : [tone];

  /** The digits from 1 to 3, as paths for a bubble. */
  const digits = ['M-1.5-3.5L.5-5v8', 'M-2.5-3a2.5 2.2 0 1 1 4.2 1.5L-2.5 3h5',
    'M-2.3-4.2a2.3 1.9 0 1 1 2 3.1a2.4 2.1 0 1 1-2.2 3.2'];

  /** @type {(n: number) => HTMLElement} the sign of a phase, as its messages bear it */
  const phase = n => h('b', { class: `phase phase${n}` }, String(n));

  /**
   * Makes a picture's mark: a lie is red, and another message has the number of its phase.
   * @param {Record<string, number>} phases by method
   * @returns {NonNullable<Picture['mark']>}
   */
  const mark = phases => ({ method, says }) => {
    if (isLie(says)) return { look: 'lie', sign: 'M0-5v4M0 3h0' };
    const n = phases[method.replace('Replica.', '')];
    return n ? { look: `numbered phase${n}`, sign: digits[n - 1] } : { look: '' };
  };

  /** @type {NonNullable<Picture['reword']>} says that a lie is one */
  function reword({ key, args }, says) {
    // The answer to a write has the replaced value, which would pass for the new one.
    const { answers } = background.get(says) ?? {};
    if (answers) {
      const how = !answers.Op.Read ? 'written' : says.Value ? 'holds' : 'empty';
      [key, args] = ['play.agreement.reply.' + how, { ...args, key: answers.Op.Key }];
    }
    for (const name in args) if (name.endsWith('Value')) args[name] = valueOf(args[name]);
    if (!isLie(says)) return { key, args };
    return { key: 'play.agreement.lying', args: { words: say(key, args) } };
  }

  return {
    isLie, isForged, replay, rowHead, stamp, slip, phase, wordsFor, mount, tones, mark, reword,
  };
})();
