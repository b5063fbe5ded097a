// The messages on the stage, as small speech bubbles, and the latest one in words below it.

/** @typedef {Pick<Message, 'seq' | 'from' | 'to' | 'method' | 'reply' | 'says'>} Said */

/**
 * @typedef {object} Flight of a message
 * @property {SVGGElement} shape
 * @property {number} radius of the shape, in pixels
 * @property {number} seq
 * @property {number} part of the way that it had flown
 * @property {number} at this virtual time
 */

const traffic = (() => {
  const mostDrawn = 200;
  const mostLosses = 12;
  const mostSought = 400; // events, back from the latest
  const lossShown = 900; // real ms
  const air = byId('air');
  /** @type {Map<string, Flight>} */
  const flying = new Map();
  let captioned = '';

  // A picture's rewording must reach the viewer's chat, too, which calls phrases.of.
  const usually = phrases.of;
  phrases.of = (method, reply, says, request) => {
    const { key, values } = usually(method, reply, says, request);
    const own = says ? picture().reword?.({ key, args: values }, says, request) : undefined;
    return own ? { key: own.key, values: own.args } : { key, values };
  };

  /** @param {Said} m */
  const mark = m => picture().mark?.(m) ?? { look: '' };

  /** @type {(m: Said) => {words: string, beat: boolean}} beat says that it is a heartbeat */
  function read({ seq, from, to, method, reply = false, says = null }) {
    const { events } = session;
    const sent = reply ? events.findLast(e => e.seq === seq && e.to) : undefined;
    const request = sent && events.findLast(e =>
      e.kind === 'sent' && e.n === sent.n && e.node === to && e.to === from &&
      e.method === method);
    const { key, values } = phrases.of(method, reply, says, request?.says ?? null);
    const beat = key.endsWith('beat') || Boolean(picture().routine?.(method));
    return { words: say(key, values), beat };
  }

  /** @type {(m: Said) => string} */
  const route = m => `${cast.name(m.from)} → ${cast.name(m.to)}`;

  /** @param {Message} m */
  function shapeOf(m) {
    const { words, beat } = read(m);
    const { look, sign } = mark(m);
    const choose = () => session.selectMessage(m.id);
    const kinds = [m.reply ? 'reply' : 'request', m.copy ? 'copy' : '', beat ? 'beat' : ''];
    const bubble =
      'M-6-8H6a5 5 0 0 1 5 5v4a5 5 0 0 1-5 5H-1L-7 10V6a5 5 0 0 1-4-5v-4a5 5 0 0 1 5-5Z';
    const heart = 'M0 6C-11-2-4-9 0-3C4-9 11-2 0 6Z';
    return svg(
      'g',
      {
        class: ['message', ...kinds, look].join(' '),
        'data-message': m.id,
        role: 'button',
        'aria-label': `${route(m)}: ${words}`,
        onpointerdown: choose, // a moving shape is gone before the release
        onclick: (/** @type {MouseEvent} */ e) => e.detail === 0 && choose(), // by a screen reader
        onkeydown: (/** @type {KeyboardEvent} */ e) => {
          if (e.key !== 'Enter' && e.key !== ' ') return;
          e.preventDefault();
          choose();
        },
        // Only now, or a key that is held would press the button that gets the focus.
        onkeyup: (/** @type {KeyboardEvent} */ e) =>
          ['Enter', ' '].includes(e.key) && inspector.focus(),
      },
      svg('circle', { class: 'halo', r: 16 }),
      svg('path', { class: 'dot', d: beat ? heart : bubble }),
      beat ? '' : svg('path', { class: 'dots', d: sign ?? 'M-5-1h0M0-1h0M5-1h0' }),
    );
  }

  /** @type {(m: Message) => Flight} */
  function launch(m) {
    const shape = shapeOf(m);
    if (shape.matches('.beat')) air.prepend(shape); // below the other messages
    else air.append(shape);
    const radius = (shape.querySelector('.dot')?.getBoundingClientRect().width ?? 0) / 2;
    const flight = { shape, radius, seq: m.seq, part: 0, at: m.sent };
    flying.set(m.id, flight);
    return flight;
  }

  /** @type {(where: string) => void} leaves a cross for a moment */
  function markLoss(where) {
    if (air.querySelectorAll('.lost').length >= mostLosses) return;
    const cross = svg('path', { class: 'lost', d: 'M-5 -5L5 5M5 -5L-5 5', transform: where });
    air.append(cross);
    setTimeout(() => cross.remove(), lossShown);
  }

  /**
   * Returns the message whose arrival has brought a verdict, or else the latest. It is lost only
   * if all since the user's last action are, and a heartbeat only if there is no other.
   * @returns {Said & {lost: boolean} | undefined}
   */
  function latest() {
    const moment = session.moment();
    const began = scene.began() - tick; // what was said before is no part of the story
    const recent = session.events.slice(-mostSought).filter(e => e.seq <= moment && e.at >= began);
    const arrival = recent.findLast(e => e.kind === 'delivered' || e.kind === 'returned');
    const decisive = moment < Infinity && arrival?.at === recent.at(-1)?.at;
    const lost = new Set(recent.filter(e => e.kind.includes('dropped')).map(e => e.cause));
    const said = recent
      .filter(e => e.kind === 'sent' || e.kind === 'replied')
      .map(({ seq, at, node = '', to = '', method = '', reply, says }) => ({
        seq, at, method, reply, says, lost: lost.has(seq),
        from: reply ? to : node, to: reply ? node : to,
      }));
    const cause = decisive ? said.find(m => m.seq === arrival?.cause) : undefined;
    if (cause) return cause;
    const acted = session.frame.actions[session.frame.done - 1]?.at ?? 0;
    const kept = said.findLast(m => !m.lost && !read(m).beat);
    if (kept && kept.at >= acted) return kept;
    const missed = said.findLast(m => m.lost && m.at >= acted && !read(m).beat);
    return missed ?? kept ?? said.findLast(m => !m.lost);
  }

  /** Shows the selected message in words, or else the latest. */
  function caption() {
    const { message, frame, events } = session;
    const last = [frame.seq, session.moment(), events.at(-1)?.at, scene.began()];
    const plan = [message?.id, frame.lab, last, language.current()].join();
    if (captioned === (captioned = plan)) return;
    const m = message ? { lost: false, ...message } : latest();
    const fate = m?.lost ? 'missed' : message ? 'held' : '';
    const looks = [m?.reply ? 'reply' : '', fate, m ? mark(m).look : ''];
    update(byId('latest'), { class: looks.join(' ') });
    if (!m) return refill(byId('latest'), h('p', { class: 'faint' }, say('play.page.silence')));
    refill(
      byId('latest'),
      cast.face(m.from),
      h('div', {}, h('small', {}, route(m), m.lost ? ' · ' + say('chat.fate.lost') : ''),
        h('p', { class: 'words' }, read(m).words)),
    );
  }

  /**
   * @param {Map<string, Place>} places
   * @param {Frame} [news]
   */
  function draw(places, news) {
    const { now } = session.frame;
    const moment = session.moment();
    const messages = session.frame.messages.filter(m => m.seq <= moment).slice(0, mostDrawn);
    const jumped = news?.reset || news?.rewound;
    for (const e of jumped || calm.matches ? [] : (news?.events ?? [])) {
      const [from, to] = (e.reply ? [e.to, e.node] : [e.node, e.to]).map(n => places.get(n ?? ''));
      if (!e.kind.includes('dropped') || !from || !to) continue;
      const seen = [...flying.values()].find(f => f.seq === e.cause);
      const { x, y } = along(from, to, seen?.part ?? 0.3, 7);
      markLoss(`translate(${x} ${y})`);
    }
    for (const [id, { shape, seq }] of flying) {
      if (!jumped && messages.some(m => m.id === id && m.seq === seq)) continue;
      if (shape === document.activeElement) byId('inspector').focus({ preventScroll: true });
      shape.remove();
      flying.delete(id);
    }
    for (const m of messages) {
      const [from, to] = [places.get(m.from), places.get(m.to)];
      if (!from || !to) continue;
      const f = flying.get(m.id) ?? launch(m);
      // It goes on from where it is, so that a delay slows it down and does not set it back.
      if (m.held) f.part = Math.max(f.part, 0.5);
      else if (m.due > f.at) f.part += ((1 - f.part) * (now - f.at)) / (m.due - f.at);
      f.at = now;
      // What has just been sent stands clear of its sender, where it can be told from others.
      const part = calm.matches ? 0.35 : 0.1 + 0.9 * Math.min(f.part, 1);
      const straight = along(from, to, part, 7 + 13 * Math.min(m.copy ?? 0, 3));
      const { x, y } = clearOfLabels(straight, places.values(), f.radius);
      update(f.shape, {
        transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})`,
        tabindex: session.running ? -1 : 0,
        'aria-pressed': m.id === session.message?.id,
      });
    }
    caption();
  }

  language.onChange(() => {
    for (const { shape } of flying.values()) shape.remove();
    flying.clear();
  });

  return { draw, route };
})();
