// The ledger's picture: the miners, and one of four views. The engine hashes, searches and
// validates; the page shows what it says. See the type view in package ledgerplay.

/** @typedef {{from: string, shop: string, amount: number, coin?: number}} LedgerPayment */
/**
 * @typedef {{name: string, height: number, work: number, hash: string, ban: string,
 *     declines?: boolean}} LedgerTip
 */
/**
 * @typedef {object} LedgerState
 * @property {BenchBlock[]} blocks the last ones of the user's copy
 * @property {LedgerTip} yours the end of its valid part
 * @property {number} last how many nonces the latest action has tried
 * @property {{nonce: number, hash: string, fits: boolean}[]} [guesses] the last of them
 * @property {LedgerTip[]} nodes
 * @property {LedgerTip} heard on which the user's computer mines
 * @property {TreeBlock[]} tree
 */

/** What the ledger's views share. */
const ledger = {
  /** @type {() => LedgerState} */
  state: () => session.frame.extra,

  /**
   * Gives the elements with a data-hash their colours. A colour stands for one hash, which keeps
   * it while it is in sight. There are enough for four cards; further hashes get none.
   */
  paint: (() => {
    const free = ['#8ec5ff', '#ffe14d', '#c9a0ff', '#7fdc7f', '#ffab5e', '#a5fbf3', '#ffc2e2',
      '#bdbdb0'];
    const most = free.length;
    /** @type {Map<string | null, string | undefined>} */
    const given = new Map();
    return () => {
      const marked = ['.sheet', '.ring']
        .flatMap(part => [...byId('picture').querySelectorAll(part + ' [data-hash]')])
        .filter(e => !e.closest('[hidden]'));
      const hashes = [...new Set(marked.map(e => e.getAttribute('data-hash')))].slice(0, most);
      for (const [hash, colour = ''] of given)
        if (!hashes.includes(hash) && given.delete(hash)) free.push(colour);
      for (const hash of hashes) if (!given.has(hash)) given.set(hash, free.shift());
      for (const e of marked)
        update(e, { style: `--tint:${given.get(e.getAttribute('data-hash')) ?? '#fff'}` });
    };
  })(),

  /** Reports whether the user's latest action was to publish the copy. */
  published: () => session.frame.actions[session.frame.done - 1]?.op === 'publish',

  /** @param {string} id of the user, a colleague or a shop */
  name(id) {
    if (id === 'pow/you') return say('play.ledger.you');
    return id.includes('/') ? cast.name(id) : say('play.ledger.op.pay.shop.' + id);
  },

  /** @type {(coin: number | string) => HTMLElement} */
  coin: coin => h('b', { class: 'coin' }, String(coin)),

  /**
   * @param {{payments?: LedgerPayment[]}} block
   * @returns {{from: string, shop: string, what: Child[]}[]} the coins or the amount, by payee
   */
  transfers({ payments = [] }) {
    return payments.flatMap(p => {
      const same = p.coin ? payments.filter(q => q.coin && q.shop === p.shop) : [p];
      const what = same.map(q => (q.coin ? ledger.coin(q.coin) : h('b', {}, String(q.amount))));
      return p === same[0] ? [{ ...p, what }] : [];
    });
  },

  /**
   * @param {{payments?: LedgerPayment[]}} block
   * @returns {HTMLElement[]} the user's payments, for the tree
   */
  payments(block) {
    return ledger.transfers(block).filter(t => t.from === 'pow/you').map(t =>
      h('span', { class: 'payment' }, h('span', {}, t.what), ledger.name(t.shop)));
  },
};

(() => {
  /** The view in which the effect of a control can be seen. */
  const viewFor = new Map(Object.entries({
    copy: ['edit', 'amend', 'try', 'search', 'add', 'copy'],
    tree: ['partition', 'heal', 'isolate', 'rejoin', 'pay', 'publish'],
    sybil: ['identities'],
  }).flatMap(([name, ops]) => ops.map(op => [op, name])));

  /** The view outlives a change of language. */
  let [chosen, followed] = ['', ''];

  /** @type {Map<string, number>} the height of the blocks that build on a hash */
  const heightAfter = new Map();

  /**
   * Returns a block's height, unless the block is old, or the trace shows its header as text.
   * @param {string} header in hex
   */
  function heightOf(header) {
    for (const b of ledger.state().tree) heightAfter.set(b.prev, b.height);
    const bytes = header.slice('0x'.length).match(/../g) ?? [];
    return heightAfter.get(bytes.slice(4, 36).reverse().join('')); // after the version
  }

  /** Goes to the view for a new run, a scene's step, or the latest action. */
  function follow() {
    const { setup, frame } = session;
    const [script, step] = [scene.current(), scene.step()];
    const action = frame.actions[frame.done - 1];
    if (script?.id === 'names') chosen = 'sybil';
    else if (script && step) {
      const race = script.steps.findIndex(s => s.id === 'race'); // a scene without it has no cards
      chosen = script.steps.indexOf(step) < race ? 'copy' : 'tree';
    }
    const latest = [setup.id, script?.id, frame.done, action?.at].join();
    if (followed === (followed = latest) || script) return;
    const usual = setup.challenge ? 'tree' : 'copy';
    chosen = action ? (viewFor.get(action.op) ?? (chosen || usual)) : usual;
  }

  /** @type {(host: HTMLElement) => void} focuses the step's button, in the picture or beside it */
  function passFocus(host) {
    const focused = document.activeElement;
    const next = host.querySelector('.primary') ?? byId('cue').querySelector('.primary');
    const idle = focused === document.body || focused?.closest('#picture, #cue');
    if (idle && next instanceof HTMLElement) next.focus({ preventScroll: true });
  }

  /** @type {(op: string) => Control | undefined} */
  const controlOf = op => session.controls('world').find(c => c.op === op);

  /** @type {(host: HTMLElement) => () => void} compares shares of the names and of the blocks */
  function mountSybil(host) {
    const control = controlOf('identities');
    const [shares, crowd] = [h('div', { class: 'shares' }), h('div', { class: 'crowd' })];
    const differs = watcher();
    if (!control) return () => {};
    const power = 100 / session.frame.nodes.length; // all machines are equally fast
    host.append(h('p', { class: 'question' }, say('play.ledger.sybil.question')),
      h('div', { class: 'forms' }, forms.make(control, {})), crowd, shares,
      h('p', { class: 'faint' }, say('play.ledger.sybil.line')));
    /** @type {(name: string, share?: string, more?: string) => HTMLElement[]} */
    const bar = (name, share = '', more = '') => [
      h('span', {}, say('play.ledger.sybil.' + name)),
      h('i', { class: name, style: `--share:${parseFloat(share) || 0}%;--power:${power}%` }),
      h('span', {}, h('b', {}, share), more),
    ];
    return () => {
      const { rows = [] } = session.frame.panels[1];
      // A scene shows only the present number of identities, the greatest so far.
      const shown = scene.current() ? rows.slice(-1) : rows;
      const count = scene.current() ? Number(shown[0][0].text) : 0;
      if (differs(count))
        crowd.replaceChildren(...Array.from({ length: count }, () => h('i', { class: 'yours' })),
          ...ledger.state().nodes.map(() => h('i')));
      refill(shares, ...shown.flatMap(([n, names, , blocks, share]) => [
        h('h3', {}, say('play.ledger.sybil.with', { n: Number(n.text) })),
        ...bar('names', names.text),
        ...(scene.current() ? bar('power', power.toFixed(1) + ' %') : []),
        ...bar('share', share.text, ` (${blocks.text})`),
      ]));
    };
  }

  /** @type {(host: HTMLElement) => () => void} */
  function mountCharts(host) {
    const answer = h('div', { class: 'answer', tabindex: 0 });
    const factor = h('output');
    const doublings = h('input', { type: 'range', min: -2, max: 6, value: 3,
      oninput: () => ask('retargeting') });
    const power = h('label', {},
      h('span', {}, say('play.ledger.op.retargeting.percent')), doublings, factor);
    const choices = ['retargeting', 'halving'].map(op =>
      button(say('play.ledger.op.' + op), () => ask(op), { 'data-chart': op }));
    let shown = '';

    /** @param {string} op */
    async function ask(op) {
      const times = 2 ** doublings.valueAsNumber;
      shown = op;
      power.hidden = op !== 'retargeting';
      write(factor, '×' + times);
      for (const e of choices) update(e, { 'aria-pressed': e.dataset.chart === op });
      const arg = power.hidden ? undefined : { percent: 100 * times };
      refill(answer, ...(await session.query({ op, arg })).map(drawPanel));
    }
    host.append(h('div', { class: 'forms' }, choices, power), answer);
    return () => void (shown || ask('retargeting'));
  }

  pictures.ledger = {
    // A scene has the cards, but not the tools below them.
    get takes() {
      const tools = ['copy', 'truncate', 'add', 'mine', 'publish', 'identities'];
      return ['edit', 'amend', 'try', 'search', ...(scene.current() ? [] : tools)];
    },

    routine: method => method === 'Node.GetHeaders',

    reword(usual, says) {
      const height = usual.key === 'chat.ledger.tip' && heightOf(says.Header);
      if (!height) return inOwnWords(usual);
      return { key: 'play.ledger.announce', args: { height: String(height) } };
    },

    // The user's machine comes first in the list, but must not take the first colleague's name.
    cast({ id }) {
      if (id === 'pow/you') return { name: say('play.cast.you'), look: 5 };
      return cast.colleague(Number(id.split('/')[1]));
    },

    mount(host) {
      const mounts = { copy: mountCards, tree: mountTree, sybil: mountSybil, charts: mountCharts };
      const offered = Object.entries(mounts).filter(([name]) =>
        name !== 'sybil' || controlOf('identities'));
      const sheets = offered.map(([name, mount]) => {
        const element = h('div', { class: 'sheet ' + name });
        const tab = button(say('play.ledger.view.' + name), () => {
          chosen = name;
          session.changed();
        }, { 'data-view': name });
        return { name, element, tab, show: mount(element) };
      });
      // The ring runs counterclockwise, so that the miners read from left to right.
      const [you, ...miners] = session.frame.nodes;
      const tools = makeTools();
      host.append(
        h('div', { class: 'tabs', role: 'group', 'aria-label': say('play.ledger.views') },
          sheets.map(s => s.tab)),
        stage.ring([you, ...miners.toReversed()]), ...sheets.map(s => s.element), tools);

      let step = scene.step();

      return () => {
        follow();
        update(host, { 'data-shows': chosen, 'data-scene': scene.current()?.id ?? '',
          'data-step': scene.step()?.id ?? '' });
        for (const { name, element, tab, show } of sheets) {
          update(tab, { 'aria-pressed': name === chosen });
          element.hidden = name !== chosen;
          if (name === chosen) show();
        }
        // Where nobody can pay, all that is left to do is in the tools.
        const needed = chosen === 'copy' || (chosen === 'tree' && !controlOf('pay'));
        tools.hidden = !needed || Boolean(scene.current());
        if (step && step !== scene.step()) passFocus(host);
        step = scene.step();
        const { nodes, heard } = ledger.state();
        for (const { name, height, hash, ban, declines } of [heard, ...nodes]) {
          const { badge, element } = stage.seat(name);
          const refuses = Boolean(ban || (declines && ledger.published()));
          element.toggleAttribute('data-refuses', refuses);
          write(badge, String(height));
          update(badge, { 'data-hash': hash, title: say('play.ledger.tip', { height }) });
        }
        ledger.paint();
      };
    },
  };
})();
