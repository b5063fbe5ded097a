// The sharded store's picture: the controller's plan, and a shelf of boxes for each team. Boxes
// travel with the messages that carry them. The data is from playgrounds/shards_picture.go.

/** @typedef {Contents & {state: string}} Box */

(() => {
  const padlock = () =>
    svg('svg', { viewBox: '0 0 10 12', class: 'padlock', 'aria-hidden': 'true' },
      svg('path', { d: 'M2.5 6V3.5a2.5 2.5 0 0 1 5 0V6', fill: 'none' }),
      svg('rect', { x: 1, y: 5.5, width: 8, height: 6, rx: 1 }));

  /** @type {(b: Box, shard: number) => HTMLElement} */
  function box({ state, lockers = [], more = 0, done = [] }, shard) {
    if (state === 'absent') return h('div', { class: 'box absent' });
    const pairs = lockers.map(pair => pair.join('='));
    const others = pairs.length - 1 + more;
    const closed = state === 'leaving' || state === 'kept';
    const last = done.at(-1);
    const title = [say('play.shards.box.' + state, { shard }), ...pairs].join('\n');
    return h('div', { class: `box ${closed ? 'closed' : state}`, title, 'data-box': shard },
      h('b', {}, String(shard), closed ? padlock() : ''),
      h('span', { class: 'pair' }, pairs[0] ?? '',
        others > 0 ? h('small', {}, ` +${others}`) : ''),
      last ? slips.stub(last) : '');
  }

  /** @type {(gid: number, shard: number) => HTMLElement} a shard's owner, in the plan */
  const owner = (gid, shard) =>
    h('div', { class: 'owner g' + gid }, h('b', {}, String(shard)), gid ? '→' + gid : '–');

  /** @type {(gid: number) => HTMLElement} what an empty shelf says, and offers in free play */
  function vacancy(gid) {
    const join = () => session.act({ op: 'join', arg: { group: String(gid) } });
    return h('div', { class: 'vacancy' }, h('i', {}, say('play.shards.vacancy')),
      button(say('play.shards.op.join'), join));
  }

  /** @type {(m: Said) => boolean} */
  const carriesBox = m => m.method === 'ShardKV.Install' && !m.reply;

  /**
   * Makes the row of the controller or of a team.
   * @param {string} group
   * @param {SceneNode[]} nodes
   */
  function makeRow(group, nodes) {
    const gid = Number(group.slice(1));
    const name = gid ? say('play.shards.team', { gid }) : say('play.shards.controller');
    const [edition, shelf] = [h('span', { class: 'edition' }), h('div', { class: 'shelf' })];
    const element = h('section', { class: 'team ' + group, 'aria-label': name },
      h('h3', {}, h('b', {}, name), edition),
      stage.row(nodes.filter(n => n.group === group)), shelf);
    return { gid, element, edition, shelf };
  }

  /** @type {(e: Element, num: number | undefined, latest: number) => void} */
  function showEdition(e, num, latest) {
    write(e, num ? say(num < latest ? 'play.shards.old-plan' : 'play.shards.plan', { num }) : '');
    e.classList.toggle('old', Number(num) < latest);
  }

  /**
   * Returns a function that lets a parcel travel with each message that hands over a shard.
   * @param {HTMLElement} host
   * @param {(node: string, shard: number) => Element | undefined} slotOf
   */
  function freight(host, slotOf) {
    /** @type {Map<string, HTMLElement>} by message */
    const parcels = new Map();

    /** @type {(m: Message, shard: number) => HTMLElement} */
    function pack(m, shard) {
      const choose = () => session.selectMessage(m.id);
      const label = `${traffic.route(m)}: ${say('play.shards.box.travels', { shard })}`;
      // A moving parcel is gone before the release.
      const parcel = button('', choose, { class: 'parcel', onpointerdown: choose,
        'data-shard': shard, 'aria-label': label, title: label });
      return host.appendChild(parcel);
    }

    /** @param {Frame} frame */
    return ({ messages, now }) => {
      const gone = new Set(parcels.keys());
      for (const m of messages.filter(carriesBox)) {
        const shard = /** @type {{Shard: number}} */ (m.says).Shard;
        const [from, to] = [m.from, m.to].map(n => slotOf(n, shard)?.getBoundingClientRect());
        if (!from || !to) continue;
        const key = `${m.id} ${shard}`;
        const parcel = parcels.get(key) ?? pack(m, shard);
        parcels.set(key, parcel);
        gone.delete(key);
        const flown = m.held || calm.matches ? 0.5 : (now - m.sent) / (m.due - m.sent || 1);
        const part = 0.3 + 0.6 * flown; // it starts clear of the box that it copies
        const origin = host.getBoundingClientRect();
        const x = from.x + from.width / 2 - origin.x + 6 * (m.copy ?? 0);
        const y = from.y + from.height / 2 + part * (to.y - from.y) - origin.y;
        update(parcel, { style: `left:${x.toFixed(1)}px;top:${y.toFixed(1)}px`,
          'aria-pressed': m.id === session.message?.id });
      }
      for (const key of gone) {
        parcels.get(key)?.remove();
        parcels.delete(key);
      }
    };
  }

  pictures.shards = {
    cast: n => (n.id === 'client/admin' ? { name: say('play.shards.admin') } : undefined),
    // Clients ask for the latest plan. Servers poll for one by its number, which is routine.
    reword: (usual, _, request) =>
      usual.key === 'chat.shards.plan' && request?.Op?.Num >= 0
        ? { ...usual, key: 'play.shards.says.plan-beat' }
        : inOwnWords(usual),
    mark: m => ({ look: carriesBox(m) ? 'freight' : '' }),
    routine: method => method.startsWith('Raft.'),
    mount(host) {
      const { nodes } = session.frame;
      const groups = new Set(nodes.filter(n => !n.client).map(n => n.group ?? ''));
      const rows = new Map([...groups].map(group => [group, makeRow(group, nodes)]));
      const counters = nodes.filter(n => n.client).map(slips.counter);
      host.append(
        h('div', { class: 'customers' }, counters.map(c => c.element)),
        h('div', { class: 'teams' }, [...rows.values()].map(row => row.element)),
        legend({ serving: 'box serving', closed: h('i', { class: 'box closed' }, padlock()),
          awaiting: 'box awaiting', session: h('b', {}, '#1') }),
      );
      const carry = freight(host,
        (id, shard) => rows.get(id.split('/')[0])?.shelf.children[shard]);
      const differs = watcher();

      /** @param {any} extra */
      function stock({ plan, teams, known, slips: latest }) {
        for (const { gid, edition, shelf } of rows.values()) {
          showEdition(edition, gid ? teams[gid].plan : plan.num, plan.num);
          /** @type {Box[] | undefined} the controller has none */
          const boxes = teams[gid]?.boxes;
          const vacant = !plan.owners.includes(gid) && boxes?.every(b => b.state === 'absent');
          const slots = boxes?.map(box) ?? plan.owners.map(owner);
          refill(shelf, ...slots, vacant ? vacancy(gid) : '');
        }
        for (const { id, show } of counters) {
          show(latest[id]);
          showEdition(stage.seat(id).note, known[id], plan.num);
        }
      }

      return frame => {
        if (differs(JSON.stringify(frame.extra))) stock(frame.extra);
        carry(frame);
      };
    },
  };
})();
