// Requests as slips of paper, for the pictures of Raft and both stores. The stores' data is from
// playgrounds/kv_view.go.

/**
 * @typedef {object} Slip a client's request
 * @property {string} [client]
 * @property {number} [no] a write's number in its session
 * @property {string} [op]
 * @property {string} [key]
 * @property {string} [value] that it writes, or has read
 * @property {number} [sent] how often
 * @property {boolean} [done]
 */

/**
 * @typedef {object} Contents of a server, or of one of its shards
 * @property {[string, string][]} [lockers] keys with their values
 * @property {number} [more] how many lockers are left out
 * @property {Slip[]} [done] each session's last write
 */

const slips = (() => {
  /** @type {(value: string, most: number) => string} a long value's end, where appends show */
  const ending = (value, most) => value.replace(RegExp(`^.{2,}(.{${most}})$`, 'su'), '…$1');

  /**
   * Returns a request in words. Its key looks like a locker's label, or "a" would read as a word.
   * @param {Slip} slip
   */
  function words({ op, key = '', value = '' }) {
    if (!op) return h('span', { class: 'command' }, '?');
    const text = say('play.slip.' + op, { key: '\0', value: ending(value, 6) });
    const [before, after] = text.split('\0');
    return h('span', { class: 'command', title: say('play.slip.' + op, { key, value }) },
      before, key ? h('span', { class: 'key' }, key) : '', after ?? '');
  }

  /** @type {(s: Slip) => HTMLElement} whose slip it is, and its number */
  const stub = ({ client = '', no }) =>
    h('span', { class: 'stub', title: told('play.slip.whose', { client, no }) },
      cast.face(client), h('b', {}, '#' + no));

  /** @type {(s: Slip) => string} */
  function fate({ op, done, value = '', sent = 0 }) {
    if (done) return say(op === 'get' ? 'play.slip.read' : 'play.slip.done', { value });
    return sent > 1 ? say('play.slip.sent', { sent }) : say('play.slip.waits');
  }

  /** @type {(s: Slip, ...request: Child[]) => HTMLElement} */
  const paper = (s, ...request) =>
    h('div', { class: s.done ? 'slip done' : 'slip' },
      h('p', {}, request), h('p', { class: 'fate', title: fate(s) }, fate(s)));

  /**
   * Seats a client beside its latest slip.
   * @param {SceneNode} node
   */
  function counter({ id }) {
    const tray = h('div', { class: 'tray' });
    /** @param {Slip} [s] */
    const show = s => refill(tray, s && paper(s, s.no ? h('b', {}, `#${s.no} `) : '', words(s)));
    return { id, element: h('div', { class: 'customer' }, stage.seat(id).element, tray), show };
  }

  /** @type {(c: Contents) => Child[]} */
  const lockers = ({ lockers = [], more }) => [
    ...lockers.map(([key, value]) =>
      h('div', { class: 'locker', title: say('play.store.locker', { key, value }) },
        h('span', {}, key), h('b', {}, ending(value, 18)))),
    more ? '+' + more : '',
  ];

  return { words, stub, paper, counter, lockers };
})();
