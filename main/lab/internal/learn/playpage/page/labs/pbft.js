// PBFT's picture: for the latest sequence number, what the primary has told each replica, and the
// votes that the replica has received in the two rounds after that.

(() => {
  const { isLie, slip, phase, wordsFor } = agreement;
  const quorum = 3;

  /** @typedef {{View: number, Seq: number, Digest: string, Request?: Wish}} Order */

  /**
   * What a replica knows about a number in a view.
   * @typedef {object} Tally
   * @property {Order} [order] that it has accepted
   * @property {Order} [refused] an order for a request that its client has not signed
   * @property {Map<string | undefined, Order>} prepares by sender
   * @property {Map<string | undefined, Order>} commits by sender
   * @property {Set<string | undefined>} reported such as "Prepared"
   */

  /** @type {Map<string, Wish>} the requests by their digests */
  const requests = new Map();

  /** @type {(order: Order) => string} */
  function wordsOf(order) {
    const request = order.Request ?? requests.get(order.Digest);
    // A traitor's vote may be for the null request although nobody has ordered it.
    return request ? wordsFor(request) : isLie(order) ? say('play.agreement.null') : '?';
  }

  /** @param {string[]} ids of the replicas */
  function replay(ids) {
    /** @type {Map<string, Tally>} */
    const tallies = new Map();
    /** @type {(id: string | undefined, order: Omit<Order, 'Digest'>) => Tally} */
    function tally(id, { View, Seq }) {
      const key = `${id} ${View} ${Seq}`;
      const t =
        tallies.get(key) ?? { prepares: new Map(), commits: new Map(), reported: new Set() };
      tallies.set(key, t);
      return t;
    }
    /** @type {Map<string | undefined, number>} -1 between two views */
    const views = new Map(ids.map(id => [id, 0]));
    /** @type {Map<string | undefined, Order>} the latest that each has executed */
    const executed = new Map();
    /** @type {Map<string, Wish>} as their clients have sent them */
    const wishes = new Map();
    let [latest, judged] = [{ View: 0, Seq: 0 }, { View: 0, Seq: 0 }];

    /** @type {(id: string | undefined, order: Order) => void} */
    function accept(id, order) {
      const t = tally(id, order);
      if ((order.View - latest.View || order.Seq - latest.Seq) > 0) latest = order;
      if (t.order && t.order.Digest !== '?') return;
      t.order = order;
      for (const voter of [ids[order.View % ids.length], id]) t.prepares.set(voter, order);
    }

    /** @type {(e: TraceEvent, m: any) => void} */
    function send(e, m) {
      if (e.method === 'Replica.Request') wishes.set(`${m.Client} ${m.N}`, m);
      if (e.method !== 'Replica.PrePrepare') return;
      requests.set(m.Digest, m.Request);
      // The primary runs the reference, so it has accepted the true order.
      const Request = wishes.get(`${m.Request.Client} ${m.Request.N}`);
      accept(e.node, isLie(m) ? { ...m, Digest: '?', Request } : m);
    }

    /** @type {(e: TraceEvent, m: any) => void} */
    function receive({ node, to, method }, m) {
      if (m.View !== views.get(to)) return;
      if (method === 'Replica.Prepare') tally(to, m).prepares.set(node, m);
      if (method === 'Replica.Commit') tally(to, m).commits.set(node, m);
      if (method !== 'Replica.PrePrepare') return;
      if (isLie(m) && m.Request.N) tally(to, m).refused = m;
      else accept(to, m);
    }

    /** @type {(e: TraceEvent, report: any) => void} */
    function note({ node, text, seq }, report) {
      if (text === 'Suspected') views.set(node, -1);
      if (text === 'Executed') executed.set(node, report);
      if (text === 'Entered') {
        views.set(node, report.NewView.View);
        for (const order of report.NewView.O ?? []) if (order.Digest) accept(node, order);
      }
      if (text !== 'Prepared' && text !== 'Committed') return;
      accept(node, report); // after a long run, the messages are forgotten
      tally(node, report).reported.add(text);
      tally(node, report).commits.set(node, report);
      if (seq <= session.moment()) judged = report;
    }

    agreement.replay((e, content) => {
      if (e.kind === 'sent') send(e, content);
      if (e.kind === 'delivered') receive(e, content);
      if (e.kind === 'report') note(e, content);
    });
    const shown = session.frame.verdict.check ? judged : latest;
    return { shown, executed, tallies: ids.map(id => tally(id, shown)) };
  }

  /** @type {(t: Tally, votes: Tally['commits'], ids: string[], enough: boolean) => HTMLElement} */
  function count({ order }, votes, ids, enough) {
    /** @type {(vote?: Order) => boolean} */
    const agrees = vote => vote !== undefined && vote.Digest === order?.Digest;
    const tokens = ids.map(id => {
      const vote = votes.get(id);
      // A replica that repeats what it was told does not lie.
      const lie = isLie(vote) && session.frame.nodes.some(n => n.id === id && n.tone === 'bad');
      const look = [vote && (agrees(vote) ? 'same' : 'other'), lie && 'lie'].filter(Boolean);
      const title = vote && `${cast.name(id)}: ${wordsOf(vote)}`;
      return h('i', { class: ['vote', ...look].join(' '), title },
        vote ? cast.face(id, lie ? ['bad'] : []) : '');
    });
    const n = [...votes.values()].filter(agrees).length;
    return h('td', {}, h('span', { class: enough ? 'count enough' : 'count' },
      h('span', {}, tokens), h('b', {}, enough ? '✓' : `${n}/${quorum}`)));
  }

  function board() {
    const ids = session.frame.nodes.filter(n => !n.client).map(n => n.id);
    const { shown, executed, tallies } = replay(ids);
    const rows = tallies.map((t, k) => {
      const order = t.order ?? t.refused;
      const last = executed.get(ids[k]) ?? { Seq: 0, Digest: '' };
      // A replica may learn from the others that they have executed another request.
      const overruled = last.Seq === shown.Seq && last.Digest !== order?.Digest;
      const valid = t.order && !overruled;
      const look = [valid && last.Seq >= shown.Seq ? 'final' : 'pencil', isLie(order) ? 'lie' : '',
        valid ? '' : 'void'];
      return h('tr', { 'data-key': ids[k] }, agreement.rowHead(ids[k]),
        h('td', {}, order ? slip(look.join(' '), h('span', {}, wordsOf(order))) : slip('blank')),
        count(t, t.prepares, ids, t.reported.has('Prepared')),
        count(t, t.commits, ids, t.reported.has('Committed')));
    });
    const heads = ['order', 'prepare', 'commit'].map((name, k) =>
      h('th', { scope: 'col' }, say('play.pbft.head.' + name),
        h('small', {}, phase(k + 1), ' ', say(`play.pbft.head.${name}.term`))));
    const primary = ids[shown.View % ids.length];
    return [
      h('h3', {}, say('play.pbft.number', { seq: shown.Seq }),
        h('small', {}, told('play.pbft.under', { view: shown.View, node: primary }))),
      h('table', {}, h('tr', {}, h('td'), heads), rows),
    ];
  }

  const signs = { same: 'vote same', other: 'vote other', lie: 'slip lie', final: 'slip final' };

  pictures.pbft = {
    mount: agreement.mount(() => signs, board),
    tones: agreement.tones,
    mark: agreement.mark({ PrePrepare: 1, Prepare: 2, Commit: 3 }),
    // The viewer's sentences name a request by its digest.
    reword(usual, says) {
      const { key } = usual.key.startsWith('chat.pbft.') ? inOwnWords(usual) : usual;
      if (key === usual.key) return agreement.reword(usual, says);
      const args = { seq: says.Seq, view: says.View, what: wordsOf(says) };
      return agreement.reword({ key, args }, says);
    },
  };
})();
