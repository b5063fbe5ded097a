// The picture of a run that is not of Raft alone: the nodes in their groups, the clients with
// their latest requests, and as lockers each field of a server that maps texts to texts.

/** @typedef {{element: HTMLElement, show: (frame: Frame) => void}} Lineup a group's servers */

(() => {
  const mostLockers = 6;

  /** @type {(id: string) => Slip | undefined} a client's latest request, if it is a store's */
  function slipOf(id) {
    const [i, lane] = [recorded.steps[session.step], recorded.run.laneNamed(id)];
    const last = recorded.operations.findLast(op => op.lane === lane && op.from <= i);
    const op = String(last?.input?.Kind).toLowerCase();
    if (!['get', 'put', 'append'].includes(op)) return undefined;
    const { input, output, to } = last;
    const read = typeof output === 'string' ? output : output?.Value;
    const done = to >= 0 && to <= i && (read !== undefined || output === null) && !output?.Refused;
    return { op, key: input.Key, value: op === 'get' && done ? read : input.Value, done };
  }

  /** @type {(n: SceneNode) => HTMLElement[]} */
  function lockers({ id, state }) {
    if (state === 'down') return [];
    return Object.entries(recorded.fields(id).all).flatMap(([name, value]) => {
      const pairs = value?.constructor === Object ? Object.entries(value) : [];
      if (!pairs.length || pairs.some(([, v]) => typeof v !== 'string')) return [];
      const more = Math.max(0, pairs.length - mostLockers);
      return [h('div', { class: 'lockers' }, h('small', {}, name),
        slips.lockers({ lockers: pairs.slice(0, mostLockers), more }))];
    });
  }

  /**
   * Divides servers into the sides of a partition: no link leads from one side to another.
   * @param {string[]} ids
   * @param {Frame['cuts']} cuts
   */
  function sidesOf(ids, cuts) {
    /** @type {(a: string, b: string) => boolean} */
    const reaches = (a, b) => !cuts.some(([from, to]) => from === a && to === b);
    /** @type {string[][]} */
    const sides = [];
    for (const first of ids) {
      if (sides.some(side => side.includes(first))) continue;
      const side = new Set([first]);
      for (const member of side) // This also visits the members that it adds.
        for (const id of ids) if (reaches(member, id) || reaches(id, member)) side.add(id);
      sides.push(ids.filter(id => side.has(id)));
    }
    return sides;
  }

  /** @type {(servers: SceneNode[], desks: Map<string, HTMLElement>) => Lineup} */
  function lineup(servers, desks) {
    const places = new Map(servers.map(({ id }) =>
      [id, h('div', { class: 'customer server' }, stage.seat(id).element, desks.get(id))]));
    const element = h('div', { class: 'lineup sides' });
    let drawn = '';
    /** @param {Frame} frame */
    function show(frame) {
      const sides = sidesOf([...places.keys()], frame.cuts);
      const plan = JSON.stringify(sides);
      if (plan === drawn) return; // Moving a server would take the focus from it.
      drawn = plan;
      element.replaceChildren(...sides.map(side =>
        h('div', { class: 'lineup' }, side.map(id => places.get(id)))));
    }
    return { element, show };
  }

  pictures.store = {
    talks: () => false,
    routine: method => method.startsWith('Raft.'),
    mount(host) {
      const { nodes } = session.frame;
      const servers = nodes.filter(n => !n.client);
      const desks = new Map(servers.map(n => [n.id, h('div')]));
      const counters = nodes.filter(n => n.client).map(slips.counter);
      const groups = [...new Set(servers.map(n => n.group))].map(group =>
        lineup(servers.filter(n => n.group === group), desks));
      const owners = h('div', { id: 'owners' });
      host.append(owners, ...groups.map(group => group.element),
        h('div', { class: 'lineup' }, counters.map(c => c.element)));
      return frame => {
        owners.replaceChildren(recorded.lens('Owners')?.panel(recorded.steps[session.step]) ?? '');
        for (const group of groups) group.show(frame);
        for (const c of counters) c.show(slipOf(c.id));
        for (const n of frame.nodes) desks.get(n.id)?.replaceChildren(...lockers(n));
      };
    },
  };
})();
