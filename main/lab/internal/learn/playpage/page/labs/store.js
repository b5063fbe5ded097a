// The store's picture: each server's lockers, the last slip that it has done for each client, and
// its notebook after the snapshot. The data is from playgrounds/store_picture.go.

/** @typedef {Slip & {index: number, committed?: boolean, again?: boolean}} LogLine */
/** @typedef {Contents & {snapshot: number, log: LogLine[]}} Desk */

(() => {
  const phone = matchMedia('(max-width: 44rem)');

  const camera = () =>
    svg('svg', { viewBox: '0 0 20 16', class: 'camera', 'aria-hidden': 'true' },
      svg('path', { d: 'M1 4h4l2-3h6l2 3h4v11H1Z' }), svg('circle', { cx: 10, cy: 9, r: 3.2 }));

  /** @type {(d: Desk) => Child[]} */
  const sessions = ({ done = [] }) =>
    done.toSorted((a, b) => String(a.client).localeCompare(String(b.client))).map(slips.stub);

  /** @type {(l: LogLine) => HTMLElement} */
  const line = l =>
    h('li', { class: `${l.committed ? 'committed' : 'pencil'} ${l.again ? 'again' : ''}` },
      h('small', {}, String(l.index)), l.no ? slips.stub(l) : '', slips.words(l),
      l.again ? h('b', { title: say('play.store.sign.again') }, '↻') : '');

  /** @type {(d: Desk, room: number) => Child[]} */
  function notebook({ snapshot, log }, room) {
    const covers = say('play.store.covers', { index: snapshot });
    return [
      snapshot ? h('p', { class: 'snapshot' }, camera(), covers) : '',
      h('ol', {}, log.slice(-(snapshot ? room - 1 : room)).map(line)),
    ];
  }

  /**
   * @param {SceneNode[]} servers
   * @param {Record<string, Desk>} desks
   * @param {number} room how many lines fit
   */
  function tables(servers, desks, room) {
    /** @type {(name: string, fill: (d: Desk, n: SceneNode) => Child[]) => HTMLElement[]} */
    const section = (name, fill) => [
      h('h3', {}, say('play.store.part.' + name), h('span', {}, say(`play.store.term.${name}`))),
      ...servers.map(n =>
        h('div', { class: `${name} ${n.state}`, 'data-key': n.id, role: 'group',
          'aria-label': cast.name(n.id) }, fill(desks[n.id], n))),
    ];
    // A crash wipes the memory. The log and the snapshot are on the disk.
    const wiped = () => [h('i', {}, say('play.store.wiped'))];
    return [
      ...servers.map(n => cast.label(n)),
      ...section('lockers', (d, n) => (n.state === 'down' ? wiped() : slips.lockers(d))),
      ...section('sessions', (d, n) => (n.state === 'down' ? [] : sessions(d))),
      ...section('log', d => notebook(d, room)),
    ];
  }

  pictures.store = {
    reword: inOwnWords,
    mount(host) {
      const { nodes } = session.frame;
      const counters = nodes.filter(n => n.client).map(slips.counter);
      const desks = h('div', { class: 'desks' });
      const signs = legend({ pencil: 'pencil', again: h('b', { class: 'again' }, '↻') });
      host.append(
        h('div', { class: 'people' }, stage.ring(nodes.filter(n => !n.client)),
          h('div', { class: 'customers' }, counters.map(c => c.element))),
        h('div', {}, desks, signs),
      );
      const differs = watcher();

      return ({ nodes, extra }) => {
        const servers = nodes.filter(n => !n.client);
        const room = phone.matches ? 4 : scene.current() ? 6 : 5;
        if (!differs(JSON.stringify([extra, room, servers.map(cast.moods)]))) return;
        for (const c of counters) c.show(extra.slips[c.id]);
        update(desks, { style: `--lines:${room}` });
        refill(desks, ...tables(servers, extra.desks, room));
      };
    },
  };
})();
