// The selected node or message with what can be done to it, and the controls of the whole system.

const inspector = (() => {
  /** @type {(who: string, title: string, facts: string[]) => void} */
  function introduce(who, title, facts) {
    const text = cast.tell(facts.filter(Boolean).join(' · '));
    refill(byId('facts'), h('h2', { class: 'whom' }, cast.face(who), title), h('span', {}, text));
  }

  /** @param {Message} m */
  function ofMessage(m) {
    const left = ((m.due - session.frame.now) / 1e6).toFixed(1);
    const when = m.held ? say('play.page.held') : say('play.page.due', { ms: left });
    introduce(m.from, traffic.route(m), [m.copy ? say('play.page.copy.of') : '', when]);
    forms.show(byId('moves'), untaken('message'), { message: m.id }, m.can);
  }

  /** @type {(c: Control) => number} requests come first, and wide forms last */
  const rank = c => (c.fields?.some(f => f.kind === 'node') ? 2 : 0) + Number(!isRequest(c));

  /** @type {(on: Control['on']) => Control[]} the actions that the picture does not offer */
  const untaken = on =>
    session
      .controls(on)
      .filter(c => !c.query && !picture().takes?.includes(c.op))
      .sort((a, b) => rank(a) - rank(b));

  /** @param {SceneNode} n */
  function ofNode(n) {
    const away = cast.moods(n).includes('away') ? say('play.page.state.away') : '';
    introduce(n.id, cast.name(n.id), [cast.standing(n), away, ...(n.lines ?? []).map(phrase)]);
    // A request that only the leader takes is not hidden at the others, or nobody would find it.
    const controls = untaken('node');
    const peers = session.frame.nodes.filter(peer => peer.group === n.group);
    const requests = controls.filter(c => isRequest(c) && peers.some(p => p.can.includes(c.op)));
    forms.show(byId('moves'), controls, { node: n.id }, n.can, requests.map(c => c.op));
  }

  function draw() {
    if (scene.current()) return; // which has one action at a time
    const node = session.frame.nodes.find(n => n.id === session.selected);
    if (session.message) ofMessage(session.message);
    else if (node) ofNode(node);
    const world = untaken('world');
    forms.show(byId('requests'), world, {});
    byId('world').hidden = world.length === 0;
  }

  /** Moves the focus to the first thing that can be done. */
  function focus() {
    if (scene.current()) return;
    const first = byId('moves').querySelector('form:not([hidden]) button');
    (first instanceof HTMLElement ? first : byId('inspector')).focus();
  }

  return { draw, focus };
})();
