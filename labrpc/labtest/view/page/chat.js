// A run as private chats: one bubble per message, up to an event. The chat updates its element in
// place, so that focus and open bubbles survive while a run goes on.

/**
 * @typedef {object} ChatSource
 * @property {ChatRun} run
 * @property {(value: unknown) => Node} tree renders the content of a message
 * @property {(i: number) => void} [choose] selects an event
 * @property {(lane: string) => string} [name] is shown in the place of a lane's own
 * @property {(lane: string) => Node} [face] is shown beside a lane's messages
 * @property {(method: string) => boolean} [routine] says which messages to fold with heartbeats
 */

const chat = (() => {
  const screenful = 50; // rows, and heartbeats of an open fold

  /**
   * @template {keyof HTMLElementTagNameMap} T
   * @param {T} tag
   * @param {string} look its class
   * @param {(Node | string)[]} children
   */
  function make(tag, look, ...children) {
    return element(tag, { class: look || null }, ...children);
  }

  /**
   * @template {HTMLElement} E
   * @param {E} e
   * @param {string} key of its text
   */
  function saying(e, key) {
    e.dataset.say = key;
    e.textContent = say(key);
    return e;
  }

  /**
   * @param {string} key
   * @param {() => void} act
   */
  function button(key, act) {
    const b = saying(make('button', ''), key);
    b.type = 'button';
    b.addEventListener('click', act);
    return b;
  }

  /**
   * Sets a text, unless it is there: that would end the reader's selection.
   * @param {Element} e
   * @param {string} text
   */
  function write(e, text) {
    if (e.textContent !== text) e.textContent = text;
  }

  /**
   * Gives an element these children. It does not move those that stay.
   * @param {Element} parent
   * @param {Element[]} children
   */
  function arrange(parent, children) {
    const wanted = new Set(children);
    for (const child of [...parent.children]) if (!wanted.has(child)) child.remove();
    children.forEach((child, k) => {
      if (parent.children[k] !== child) parent.insertBefore(child, parent.children[k] ?? null);
    });
  }

  /** @type {WeakMap<ChatRun, ReturnType<typeof messagesOf>>} */
  const indexes = new WeakMap();
  /** @param {ChatRun} run */
  function indexOf(run) {
    const index = indexes.get(run) ?? messagesOf(run);
    indexes.set(run, index);
    return index;
  }

  /** @type {ChatSource | undefined} */
  let source;
  let now = -1;
  let most = screenful;
  /** @param {string} lane */
  const nameOf = lane => source?.name?.(lane) ?? lane;
  /** @param {string} lane Lanes with the same name are one speaker: the first of them. */
  const speakerOf = lane => source?.run.lanes.find(l => nameOf(l) === nameOf(lane)) ?? lane;

  const [whose, other] = [make('select', 'whose'), make('select', 'other')];
  const castText = make('div', '');
  const cast = make('details', 'cast', saying(make('summary', ''), 'chat.cast'), castText);
  const earlier = button('chat.earlier', () => {
    most += screenful;
    draw();
  });
  const none = saying(make('p', 'none'), 'chat.none');
  const list = make('div', 'bubbles');
  const scroller = make('div', 'scroller', make('div', '', earlier, none, list));
  const pick = make('div', 'pick',
    make('label', '', saying(make('span', ''), 'chat.whose'), whose),
    make('label', '', saying(make('span', ''), 'chat.with'), other),
    cast);
  const pane = make('div', 'chat', pick, scroller);

  function picked() {
    most = screenful;
    draw();
    scroller.scrollTop = 0; // the end: its flex direction is reversed
  }
  pick.addEventListener('change', picked);

  /**
   * Offers the lanes in a menu, and returns the chosen one or ''.
   * @param {HTMLSelectElement} menu
   * @param {string[]} lanes
   */
  function offer(menu, lanes) {
    const chosen = menu.value;
    const offered = [...menu.options].slice(1).map(o => o.value + o.text);
    if (!menu.length || offered.join() !== lanes.map(lane => lane + nameOf(lane)).join()) {
      const anybody = saying(new Option('', ''), 'chat.anybody');
      menu.replaceChildren(anybody, ...lanes.map(lane => new Option(nameOf(lane), lane)));
      menu.value = lanes.includes(chosen) ? chosen : '';
    }
    return menu.value;
  }

  /** @type {Map<string, HTMLDetailsElement>} the rows of the last drawing, and of this one */
  let before = new Map(),
    rows = new Map(before);

  /**
   * Returns the row with a key. A new one has a summary with these parts, and an empty body.
   * @param {string} key
   * @param {string[]} parts
   */
  function row(key, ...parts) {
    let e = before.get(key);
    if (!e) {
      const summary = make('summary', '', ...parts.map(look => make('span', look)));
      e = make('details', '', summary, make('div', ''));
      e.addEventListener('toggle', draw);
    }
    rows.set(key, e);
    return e;
  }

  /**
   * Returns the real message, with buttons that lead from it.
   * @param {ChatSource} from
   * @param {ChatMessage} m
   */
  function inside({ run, tree, choose }, m) {
    const [method, content, seq] = [run.method(m.i), run.content(m.i), run.seq[m.i]];
    const only = button('chat.only', () => {
      [whose.value, other.value] = [m.from, m.to].map(k => speakerOf(run.lanes[k]));
      picked();
    });
    const go = button('chat.go', () => {
      if (!source) return;
      const { run, choose } = source; // a live run has other indexes by now
      const same = indexOf(run).all.find(x => run.seq[x.i] === seq);
      if (same) choose?.(same.i);
    });
    return [
      make('code', '', run.isReply(m.i) ? say('chat.reply', { method }) : method),
      content === null ? '' : tree(content),
      only,
      choose ? go : '',
    ];
  }

  /**
   * @param {ChatSource} from
   * @param {ChatMessage} m
   */
  function bubble(from, m) {
    const { run } = from;
    const index = indexOf(run);
    const { key, values } = index.phrase(m);
    const words = say(key, values);
    const fate = index.fate(m, now);
    const extra = { duplicated: 'copy', tampered: 'forged' }[run.kind(m.i)];
    const who = `${nameOf(run.lanes[m.from])} → ${nameOf(run.lanes[m.to])}`;
    // After a rewind, another message may have the same number.
    const e = row(`${run.seq[m.i]} ${run.at[m.i]} ${who} ${words}`, 'who', 'words', 'fate');
    // Without faces, only the side tells two speakers apart. With them, it marks the requests.
    const right = from.face ? !run.isReply(m.i) : m.from > m.to;
    const own = whose.value ? speakerOf(run.lanes[m.from]) === whose.value : right;
    e.className = ['bubble', own ? 'own' : '', fate.name, extra ?? ''].join(' ');
    e.classList.toggle('here', index.about(now) === m);
    const [summary, body] = e.children;
    const fates = [extra, fate.name].filter(Boolean).map(name => say('chat.fate.' + name, fate));
    [`${who} · ${(run.at[m.i] / 1e9).toFixed(3)}s`, words, fates.join(' · ')].forEach((text, k) =>
      write(summary.children[k], text),
    );
    if (from.face && !summary.children[3]) summary.append(from.face(run.lanes[m.from]));
    if (e.open && !body.firstChild) body.append(...inside(from, m));
    return e;
  }

  /**
   * @param {ChatSource} from
   * @param {ChatMessage[]} beats the latest first
   * @param {number} after the number of the event of the bubble before them, or -1
   */
  function fold(from, beats, after) {
    const index = indexOf(from.run);
    const e = row('after ' + after, 'count');
    const n = beats.length;
    const lost = beats.filter(m => index.fate(m, now).name === 'lost').length;
    e.className = lost ? 'fold some-lost' : 'fold';
    const [summary, body] = e.children;
    const key = from.routine ? 'chat.routine' : 'chat.folded';
    write(summary.children[0], say(lost ? key + '-lost' : key, { n, lost }));
    const shown = e.open ? beats.slice(0, screenful).reverse() : [];
    const note = make('p', '', say('chat.folded-last', { n: shown.length }));
    body.className = 'bubbles';
    arrange(body, [...(e.open && n > screenful ? [note] : []), ...shown.map(m => bubble(from, m))]);
    return e;
  }

  function draw() {
    if (!source) return;
    const { run } = source;
    const index = indexOf(run);
    const names = run.lanes.map(nameOf);
    const speakers = names.map(name => run.lanes[names.indexOf(name)]);
    const chosen = [whose, other].map(menu => offer(menu, [...new Set(speakers)]));
    [before, rows] = [rows, new Map()];
    const shown = [];
    /** @type {ChatMessage[]} */
    let beats = [];
    let k = index.sentBy(now) - 1;
    for (; k >= 0 && shown.length < most; k--) {
      const m = index.all[k];
      if (chosen.some(s => s && s !== speakers[m.from] && s !== speakers[m.to])) continue;
      if (index.phrase(m).key.endsWith('beat') || source.routine?.(run.method(m.i))) {
        beats.push(m);
        continue;
      }
      if (beats.length) shown.push(fold(source, beats, run.seq[m.i]));
      beats = [];
      shown.push(bubble(source, m));
    }
    if (beats.length) shown.push(fold(source, beats, -1));
    arrange(list, shown.reverse());
    if (k < 0 && document.activeElement === earlier) list.querySelector('summary')?.focus();
    earlier.hidden = k < 0;
    none.hidden = shown.length > 0;
    cast.hidden = !index.casts.length;
    write(castText, index.casts.map(key => say(key)).join('\n'));
  }
  language.onChange(() => {
    language.apply(pane); // it may not be in the page
    draw();
  });

  return {
    element: pane,

    /**
     * Shows the messages up to an event.
     * @param {ChatSource} from
     * @param {number} i
     */
    show(from, i) {
      [source, now] = [from, i];
      draw();
    },

    /**
     * Returns the plain words for the message of an event, or '' if it has none.
     * @param {ChatRun} run
     * @param {number} i
     */
    words(run, i) {
      const m = indexOf(run).about(i);
      if (!m) return '';
      const { key, values } = indexOf(run).phrase(m);
      return say(key, values);
    },
  };
})();
