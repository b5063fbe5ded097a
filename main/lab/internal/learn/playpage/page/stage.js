// The stage. A lab's picture arranges the nodes' seats and draws its subject around them. The
// stage keeps the seats up to date, and draws the links and the messages between them.

/**
 * @typedef {object} Place of a face, in pixels on the stage
 * @property {number} x
 * @property {number} y
 * @property {number} radius
 * @property {number} below the height of the texts under it
 * @property {DOMRect} label the box around its name and role
 */

/**
 * @typedef {object} Seat
 * @property {HTMLElement} element a button, which the picture puts where it likes
 * @property {HTMLElement} badge at the face, for the picture to fill
 * @property {HTMLElement} note below the role, for the picture to fill
 */

/**
 * Returns a point on the way between two faces. Traffic keeps right, so that a request and its
 * reply don't meet.
 * @param {Place} from
 * @param {Place} to
 * @param {number} part of the way, from 0 to 1
 * @param {number} aside in pixels
 */
function along(from, to, part, aside = 0) {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const room = Math.max(0, length - from.radius - to.radius - 12);
  // A steep way ends below the texts of the upper face.
  const texts = Math.abs(dy) < 0.78 ? 0 : Math.min((dy > 0 ? from : to).below, room * 0.7);
  const gone = from.radius + 6 + (dy > 0 ? texts : 0) + part * (room - texts);
  return { x: from.x + dx * gone - dy * aside, y: from.y + dy * gone + dx * aside };
}

/**
 * Moves a point out of the seats' labels, so that a message goes around them.
 * @param {{x: number, y: number}} point
 * @param {Iterable<Place>} places
 * @param {number} margin half the message's size
 */
function clearOfLabels({ x, y }, places, margin) {
  const labels = [...places].map(place => place.label);
  // Between labels that stand close together, the only way out is up or down.
  for (const crowded of [false, true])
    for (const label of labels) {
      const [a, b] = [label.width / 2, label.height / 2];
      const [dx, dy] = [x - label.x - a, y - label.y - b];
      const depth = Math.max(Math.abs(dx) / (a + margin), Math.abs(dy) / (b + margin));
      if (!a || !depth || depth > 0.99) continue;
      if (crowded) y += (dy < 0 ? -1 : 1) * (b + margin) - dy;
      else [x, y] = [x - dx + dx / depth, y - dy + dy / depth];
    }
  return { x, y };
}

const stage = (() => {
  const floor = byId('stage');
  /** @type {Map<string, Seat & {body: Element, show: (n: SceneNode) => void}>} */
  const seats = new Map();
  /** @type {(frame: Frame) => void} */
  let paint = () => {};
  let [mounted, linked] = ['', ''];

  /** @param {string} id */
  function makeSeat(id) {
    const [portrait, badge, role, note] = ['', 'badge', 'role', 'note'].map(name =>
      h('span', { class: name || null }),
    );
    const timer = svg('circle', { class: 'timer', r: 33, pathLength: 100 });
    const dial = svg('svg', { class: 'dial', viewBox: '-32 -32 64 64' }, timer);
    const body = h('span', { class: 'body' }, portrait, dial, badge);
    /** @param {MouseEvent} e */
    function onclick(e) {
      session.select(id);
      byId('inspector').scrollIntoView({ block: 'nearest' });
      if (e.detail === 0) inspector.focus(); // by the keyboard
    }
    const element = h('button', { type: 'button', 'data-node': id, onclick },
      body, h('b', { class: 'name' }, cast.name(id)), role, note);
    /** @type {string | undefined} */
    let drawn;

    /** @param {SceneNode} n */
    function show(n) {
      const moods = cast.moods(n);
      if (drawn !== (drawn = moods.join())) portrait.replaceChildren(cast.face(id, moods));
      const away = moods.includes('away') ? say('play.page.state.away') : '';
      write(role, cast.standing(n));
      update(element, {
        class: `node ${n.state} ${moods.filter(mood => mood !== n.state).join(' ')}`,
        title: away,
        'aria-label': [cast.name(id), cast.standing(n), away].filter(Boolean).join(', '),
        'aria-pressed': session.selected === id && !session.message,
      });
      const { from = 0, due = 0 } = n.timer ?? {};
      const left = due > from ? (100 * (due - session.frame.now)) / (due - from) : 0;
      const notch = calm.matches ? 25 : 0.5;
      const length = Math.max(0, Math.min(100, Math.ceil(left / notch) * notch));
      update(timer, { 'stroke-dasharray': `${length} 100` });
    }
    return { element, body, badge, note, show };
  }

  /** @type {(id: string) => Seat} */
  function seat(id) {
    const made = seats.get(id) ?? makeSeat(id);
    seats.set(id, made);
    return made;
  }

  /**
   * Returns an element with the seats of nodes in a ring. A picture's CSS gives it its size.
   * @param {SceneNode[]} nodes
   */
  function ring(nodes) {
    // An even ring stands on an edge, which is lower.
    const turn = nodes.length % 2 ? 0 : -Math.PI / nodes.length;
    const angles = nodes.map((_, k) => turn + (2 * Math.PI * k) / nodes.length);
    /** @type {(values: number[]) => number[]} spreads them from 0 to 1 */
    function spread(values) {
      const [least, most] = [Math.min(...values), Math.max(...values)];
      return values.map(v => (most - least < 0.01 ? 0.5 : (v - least) / (most - least)));
    }
    const [xs, ys] = [spread(angles.map(Math.sin)), spread(angles.map(a => -Math.cos(a)))];
    const places = nodes.map((n, k) =>
      h('div', { style: `--x:${xs[k].toFixed(3)};--y:${ys[k].toFixed(3)}` }, seat(n.id).element),
    );
    return h('div', { class: 'ring' }, places);
  }

  /** @type {(nodes: SceneNode[]) => HTMLElement} returns an element with their seats in a row */
  const row = nodes => h('div', { class: 'lineup' }, nodes.map(n => seat(n.id).element));

  /** @returns {Map<string, Place>} of the faces that the picture shows */
  function measure() {
    const origin = floor.getBoundingClientRect();
    const places = new Map();
    for (const [id, { element, body }] of seats) {
      const { x, y, width, bottom } = body.getBoundingClientRect();
      const [radius, below] = [width / 2, element.getBoundingClientRect().bottom - bottom];
      const centre = { x: x - origin.x + radius, y: y - origin.y + radius };
      const texts = [...element.querySelectorAll('.name, .role')]
        .map(e => e.getBoundingClientRect()).filter(box => box.width);
      /** @type {(side: 'left' | 'top' | 'right' | 'bottom') => number[]} */
      const sides = side => (texts.length ? texts.map(box => box[side]) : [0]);
      const [left, top] = [Math.min(...sides('left')), Math.min(...sides('top'))];
      const label = new DOMRect(left - origin.x, top - origin.y,
        Math.max(...sides('right')) - left, Math.max(...sides('bottom')) - top);
      if (width) places.set(id, { ...centre, radius, below, label });
    }
    return places;
  }

  /** @param {Map<string, Place>} places */
  function drawLinks(places) {
    const { nodes, cuts } = session.frame;
    if (linked === (linked = JSON.stringify([[...places], cuts]))) return;
    const lines = nodes.flatMap(a =>
      nodes.map(b => {
        const [from, to] = [places.get(a.id), places.get(b.id)];
        const cut = cuts.some(c => c[0] === a.id && c[1] === b.id);
        if (!from || !to || a === b || (!cut && (a.client || a.group !== b.group))) return '';
        if (!cut && picture().talks?.(a, b) === false) return '';
        // Each half of a link is its sender's, so that one-way cuts differ.
        const [start, end] = [along(from, to, 0), along(from, to, cut ? 0.46 : 0.5)];
        return svg('path', { class: cut ? 'cut' : 'link',
          d: `M${start.x} ${start.y}L${end.x} ${end.y}` });
      }),
    );
    byId('links').replaceChildren(...lines);
  }

  /** @param {Frame} [news] */
  function draw(news) {
    const { lab, setup, frame } = session;
    const plan = [lab.id, setup.id, language.current(), frame.nodes.map(n => n.id)].join();
    if (mounted !== (mounted = plan)) {
      const focused = floor.querySelector('.node:focus')?.getAttribute('data-node');
      const host = h('div', { class: 'picture ' + lab.id });
      seats.clear();
      byId('picture').replaceChildren(host);
      paint = picture().mount(host);
      seats.get(focused ?? '')?.element.focus();
    }
    paint(frame);
    for (const n of frame.nodes) seats.get(n.id)?.show(n);
    const places = measure();
    drawLinks(places);
    traffic.draw(places, news);
  }

  new ResizeObserver(() => session.opened && requestAnimationFrame(() => draw())).observe(floor);

  return { draw, seat, ring, row };
})();
