// The generals' picture: their camps around a city, and what each lieutenant has heard in a
// battle.

(() => {
  const { isLie, slip, stamp } = agreement;

  /** Crossed swords, and an arrow that turns back. */
  const signs = {
    ATTACK: 'M-4.5-5.5L4.5 3.5M4.5-5.5L-4.5 3.5M1.5 3.5l3-3M-1.5 3.5l-3-3',
    RETREAT: 'M-5-2.5H2a3 3 0 0 1 0 6H-1M-2-5.5l-3 3l3 3',
  };
  /** @typedef {keyof typeof signs} Order */

  /**
   * @typedef {object} Battle
   * @property {number} number
   * @property {Order} [order] of the commander
   * @property {number} rounds how many are over
   * @property {Map<string, any>} heard the messages, by "sender receiver"
   * @property {Map<string | undefined, Order>} obeyed
   */

  /**
   * Returns the battle to show. Only a scene stops at each decision, so elsewhere a battle stays
   * until a message of the next has arrived.
   */
  function present() {
    /** @type {Map<number, Battle>} */
    const battles = new Map();
    agreement.replay((e, content) => {
      const number = content?.Battle;
      if (number === undefined || number < session.frame.extra.battle - 1) return;
      /** @type {Battle} */
      const b = battles.get(number) ?? { number, rounds: 0, heard: new Map(), obeyed: new Map() };
      battles.set(number, b);
      if (e.kind === 'delivered') b.heard.set(`${e.node} ${e.to}`, content);
      else if (e.text === 'Ordered') b.order = content.Order;
      else if (e.text === 'Decided') b.obeyed.set(e.node, content.Order);
      else if ((content.Path ?? content.Signers).length > 1) b.rounds = 1;
      if (b.obeyed.size) b.rounds = 2;
    });
    const { battle } = session.frame.extra;
    const [before, now] = [battles.get(battle - 1), battles.get(battle)];
    return now?.heard.size || now?.rounds || scene.current() ? now : (before ?? now);
  }

  /** @type {(order: Order) => SVGElement} */
  const icon = order =>
    svg('svg', { class: 'sign', viewBox: '-7 -8 14 14' }, svg('path', { d: signs[order] }));

  /** @type {(order: Order, look?: string, ...more: Child[]) => HTMLElement} */
  const orderSlip = (order, look = '', ...more) =>
    slip(`${order.toLowerCase()} ${look}`, icon(order),
      h('span', {}, say('play.generals.' + order.toLowerCase())), ...more);

  /** @type {(signer: number) => HTMLElement} */
  const seal = signer => h('b', { class: 'seal' }, cast.listed('play.generals.seals', signer));

  /** @type {(from: string, traitor: boolean, ...content: Child[]) => HTMLElement} */
  const cell = (from, traitor, ...content) =>
    h('td', {}, h('span', { class: 'report' }, cast.face(from, traitor ? ['bad'] : []), content));

  /** @type {(b: Battle, from: SceneNode, to: string, round: number) => HTMLElement} */
  function report(b, from, to, round) {
    const m = b.heard.get(`${from.id} ${to}`);
    // A lieutenant who changes an order can't make the commander's signature fit.
    const look = !isLie(m) ? '' : m.Signers?.length > 1 ? 'lie void' : 'lie';
    const none = b.rounds >= round ? slip('blank', say('play.generals.silent')) : slip('blank');
    return cell(from.id, from.tone === 'bad', m ? orderSlip(m.Order, look) : none,
      h('span', { class: 'seals' }, m?.Signers?.map(seal) ?? ''));
  }

  /**
   * Returns rows with what a lieutenant must think just as likely, if the only other one has lied
   * to it without signatures: that the commander has lied.
   * @type {(b: Battle, commander: string, lieutenants: SceneNode[]) => HTMLElement[]}
   */
  function doubt(b, commander, lieutenants) {
    const [{ id }, other] = lieutenants; // the traitor is the last
    const [first, second] = [commander, other.id].map(from => b.heard.get(`${from} ${id}`));
    if (lieutenants.length > 2 || !first?.Path || !isLie(second)) return [];
    return [
      h('tr', {}, h('th', { class: 'suppose', colspan: 4 }, told('play.generals.doubt', { id }))),
      h('tr', { 'data-key': 'doubt' }, agreement.rowHead(id),
        cell(commander, true, orderSlip(first.Order, 'suspect', stamp('play.generals.suspect'))),
        cell(other.id, false, orderSlip(second.Order)), h('td')),
    ];
  }

  function board() {
    const b = present();
    if (!b?.order) return [];
    const { nodes } = session.frame;
    const commander = nodes[b.number % nodes.length];
    const loyal = commander.tone !== 'bad';
    const lieutenants = nodes.filter(n => n !== commander);
    /** @param {SceneNode} n */
    function deed({ id, tone }) {
      const obeyed = b?.obeyed.get(id);
      if (tone === 'bad') return say('play.generals.traitor');
      if (!obeyed) return slip('blank', '?');
      if (!loyal || obeyed === b?.order) return orderSlip(obeyed, 'final');
      return orderSlip(obeyed, 'final wrong', stamp('play.generals.wrong'));
    }
    const rows = lieutenants.map(n =>
      h('tr', { 'data-key': n.id }, agreement.rowHead(n.id),
        report(b, commander, n.id, 1),
        lieutenants.filter(other => other !== n).map(other => report(b, other, n.id, 2)),
        h('td', { class: 'deed' }, deed(n))));
    /** @type {(name: string, colspan?: number) => HTMLElement} */
    const head = (name, colspan = 1) =>
      h('th', { scope: 'col', colspan }, say('play.generals.head.' + name));
    const which = !loyal ? '.yours' : b.number < session.frame.extra.battle ? '.past' : '';
    const title = told('play.generals.battle' + which, { n: b.number + 1, node: commander.id });
    return [
      h('h3', {}, title, orderSlip(b.order)),
      h('table', {},
        h('tr', {}, h('td'), head('first'), head('second', lieutenants.length - 1), head('deed')),
        rows, doubt(b, commander.id, lieutenants)),
    ];
  }

  const city = () =>
    svg('svg', { class: 'city', viewBox: '0 0 64 52', 'aria-hidden': 'true' },
      svg('path', { class: 'wall', d: 'M2 50V28h5v4h5v-4h5v4h4V18h22v14h4v-4h5v4h5v-4h5v22Z' }),
      svg('path', { class: 'roof',
        d: 'M12 17q9-1 13-9h14q4 8 13 9q-2 4-7 4H19q-5 0-7-4ZM26 50v-8a6 6 0 0 1 12 0v8Z' }));

  const mount = agreement.mount(
    () => ({ lie: 'slip lie', ...(session.setup.id === 'signed' && { seal: seal(0) }) }), board);

  pictures.generals = {
    cast: ({ id }) => ({ name: cast.listed('play.generals.names', Number(id.at(-1))) }),
    mount(host) {
      const paint = mount(host);
      host.querySelector('.ring')?.prepend(city());
      return paint;
    },
    tones: agreement.tones,
    mark: ({ says }) => {
      const order = /** @type {{Order: Order}} */ (says).Order;
      const look = `order ${order.toLowerCase()} ${isLie(says) ? 'lie' : ''}`;
      return { look, sign: signs[order] };
    },
    reword(_, says) {
      const how = (says.Signers ? 'signed-' : '') +
        ((says.Path ?? says.Signers).length > 1 ? 'relay' : 'order');
      const order = say('play.generals.' + says.Order.toLowerCase());
      return agreement.reword({ key: 'play.generals.says.' + how, args: { order } }, says);
    },
    // The next battle begins at the instant at which one is decided.
    moment() {
      const next = session.frame.extra.battle + 1;
      const first = session.events.slice(-20).find(e => Object(e.says).Battle === next);
      return first && first.seq - 1;
    },
  };
})();
