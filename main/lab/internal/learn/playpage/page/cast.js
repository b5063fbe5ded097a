// Who the nodes are to the reader: colleagues with names and faces. IDs such as raft/2 are for the
// experts' panels.

/** @typedef {{name: string, look: number | 'boss'}} Part */

const cast = (() => {
  const firstClientLook = 22; // unlike the first servers in both hair and shirt
  /** @type {Map<string, SceneNode>} all that this run has had, in the order of their entrance */
  const known = new Map();

  /** @param {Frame} frame */
  function take(frame) {
    if (frame.reset) known.clear();
    for (const n of frame.nodes) known.set(n.id, n);
  }

  /** @type {(key: string, k: number) => string} the k-th name in a text that lists names */
  const listed = (key, k) => say(key).split(/[,、] ?/)[k] ?? say('play.cast.stranger');

  /** @type {() => Part} */
  const boss = () => ({ name: say('play.cast.boss'), look: 'boss' });

  /** @type {(k: number) => Part} */
  const colleague = k => ({ name: listed('play.cast.servers', k), look: k });

  /** @type {(id: string) => Part} */
  function part(id) {
    const node = known.get(id);
    const own = node && picture().cast?.(node);
    if (id === 'client/0') return { ...boss(), ...own };
    const peers =
      [...known.values()].filter(n => n.client === node?.client && n.id !== 'client/0');
    const k = peers.findIndex(n => n.id === id);
    if (node && !node.client) return { ...colleague(k), ...own };
    return { name: listed('play.cast.clients', k), look: firstClientLook + k, ...own };
  }

  /** @param {string} id */
  const name = id => part(id).name;

  /**
   * Replaces the IDs in a text by names. Chinese sets an ID off by spaces, but not a name.
   * @param {string} text
   */
  const tell = text =>
    text.replace(/( ?)\b([a-z]\w*(?:\/\w+)+)( ?)/g, (whole, before, id, after) => {
      if (!known.has(id) && !id.startsWith('client/')) return whole;
      return language.current() === 'zh' && name(id) !== id ? name(id) : before + name(id) + after;
    });

  /**
   * Reports whether cuts keep a server from a majority of its group, or a client from all servers.
   * @param {SceneNode} node
   */
  function isAway(node) {
    const { nodes, cuts } = session.frame;
    if (!cuts.length) return false;
    /** @type {(a: SceneNode, b: SceneNode) => boolean} */
    const linked = (a, b) => !cuts.some(([from, to]) => from === a.id && to === b.id);
    const servers = nodes.filter(n => !n.client && n !== node);
    const group = servers.filter(n => n.group === node.group);
    if (node.client || !group.length) return !servers.some(n => linked(node, n));
    const reached = new Set([node]);
    for (const a of reached) for (const b of group) if (linked(a, b)) reached.add(b);
    return reached.size <= (group.length + 1) / 2;
  }

  /** @type {(n: SceneNode) => Mood[]} */
  function moods(n) {
    const tones = n.state === 'down' ? [] : (picture().tones?.(n) ?? [n.tone]);
    const all = [n.state !== 'up' && n.state, ...tones, isAway(n) && 'away'];
    return /** @type {Mood[]} */ (all.filter(Boolean));
  }

  /** @type {(id: string, moods?: Mood[]) => SVGElement} */
  const face = (id, moods) => faces.draw(part(id).look, moods);

  /** @type {(n: SceneNode) => string} its role, unless it is down or frozen */
  const standing = n =>
    n.state === 'up' ? phrase({ key: n.role }) : say('play.page.state.' + n.state);

  /** @type {(n: SceneNode, ...more: Child[]) => HTMLElement} its face and name, to head a row */
  const label = (n, ...more) =>
    h('span', { class: 'whom ' + n.state },
      face(n.id, moods(n).filter(mood => mood !== 'away')), name(n.id), more);

  return { take, listed, boss, colleague, name, tell, moods, face, standing, label };
})();

/** @type {(key: string, values?: Record<string, unknown>) => string} say, with names for IDs */
const told = (key, values) => cast.tell(say(key, values));
