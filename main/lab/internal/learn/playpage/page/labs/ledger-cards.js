// The ledger's workbench: the user's copy of the chain as cards, and the tools for it.

/**
 * @typedef {object} BenchBlock
 * @property {number} height
 * @property {string} miner
 * @property {number} reward
 * @property {string} note
 * @property {LedgerPayment[]} [payments]
 * @property {number} nonce
 * @property {string} prev
 * @property {string} hash
 * @property {string} target
 * @property {number} work how many nonces it takes on average
 * @property {boolean} fits the hash meets the target
 * @property {boolean} linked prev is the hash of the block before
 * @property {string} rule that it breaks, '' if it is valid
 */

const { mountCards, makeTools } = (() => {
  const mostNonce = 999_999;
  const mostLetters = 30; // of a note, which then has at most 90 bytes
  const mostAmount = 50; // a block's reward

  /** @typedef {(arg: {height: number, note?: string, amount?: number}) => unknown} Preview */

  /** @type {(b: BenchBlock) => LedgerPayment | undefined} the payment that the user can change */
  const amendable = b => b.payments?.find(p => p.from === 'pow/you' && !p.coin);

  /** @type {(hash: string) => Child[]} with the leading zeros in bold */
  const digits = hash => [h('b', {}, hash.replace(/[^0].*/, '')), hash.replace(/^0*/, '')];

  /** @type {(b: BenchBlock, before?: BenchBlock) => string} */
  function stateOf(b, before) {
    if (!b.rule) return 'valid';
    if (!b.linked) return 'unlinked';
    if (!b.fits) return 'high';
    return before?.rule === '' ? 'refused' : 'after';
  }

  /** @type {(op: string, submit: () => unknown, ...fields: Child[]) => HTMLElement} */
  function form(op, submit, ...fields) {
    /** @param {Event} e */
    const onsubmit = e => (e.preventDefault(), submit());
    return h('form', { 'data-op': op, onsubmit }, fields,
      h('button', {}, say('play.ledger.op.' + op)));
  }

  /**
   * In a scene, only the form that the step asks for can be used or found by its data-op.
   * @type {(f: HTMLElement, op: string, height: number) => boolean} whether it can be used
   */
  function offer(f, op, height) {
    const wanted = scene.isUnderway() ? undefined : scene.step()?.do;
    const asked = wanted?.op === op && wanted.arg?.height === height;
    const open = asked || !scene.current();
    update(f, { 'data-op': open ? op : '' });
    f.querySelector('button')?.classList.toggle('primary', asked);
    f.querySelector('button')?.toggleAttribute('hidden', !open);
    return open;
  }

  /**
   * Makes a card, which shows one block after the other.
   * @param {Preview} preview is told what the user types
   */
  function makeCard(preview) {
    /** @type {BenchBlock} */
    let block;
    let filled = '';
    /** @type {(op: string, arg?: Action['arg']) => Promise<boolean>} */
    const act = (op, arg) => session.act({ op, arg: { height: block.height, ...arg } });

    // While an input method composes a text, it may exceed maxlength.
    const oninput = () =>
      note.value.length <= mostLetters && preview({ height: block.height, note: note.value });
    const note = h('input', { name: 'note', maxlength: mostLetters, autocomplete: 'off',
      spellcheck: 'false', placeholder: say('play.ledger.card.type'),
      'aria-label': say('play.ledger.card.note'), oninput, onchange: saveNote });
    note.addEventListener('compositionend', oninput);
    const amount = h('input', { name: 'amount', type: 'number', required: true, min: 1,
      max: mostAmount, onchange: () => scene.current() || saveAmount(),
      oninput: () => preview({ height: block.height,
        amount: amount.validity.valid ? amount.valueAsNumber : amendable(block)?.amount }) });
    let saving = false; // Enter both changes a field and submits its form
    /** @type {(op: string, arg: Action['arg']) => Promise<void>} */
    async function save(op, arg) {
      if (saving) return;
      saving = true;
      await act(op, arg);
      saving = false;
    }
    function saveNote() {
      if (note.value !== block.note) save('edit', { note: note.value });
    }
    function saveAmount() {
      if (amount.readOnly || !amount.reportValidity()) return;
      const usual = scene.step()?.do?.arg?.amount; // for a presenter's remote, which can't type
      const typed = amount.valueAsNumber;
      const chosen = typed === amendable(block)?.amount ? usual : typed;
      if (chosen) save('amend', { amount: chosen });
    }
    const nonce = h('input', { type: 'number', required: true, min: 0, max: mostNonce,
      oninput: () => nonce.validity.valid && act('try', { nonce: nonce.valueAsNumber }),
      onblur: () => nonce.validity.valid || (nonce.value = String(block.nonce)) });

    /** @type {(name: string, value: HTMLElement) => HTMLElement} */
    const line = (name, value) =>
      h(value instanceof HTMLInputElement ? 'label' : 'p', { class: 'line ' + name },
        h('span', {}, say('play.ledger.card.' + name)), value);
    const [prev, hash, target] = [h('code'), h('code'), h('code')];
    const [head, verdict] = [h('header'), h('p', { class: 'says' })];
    // A scene's button for the amount stands at the card's foot, apart from the field's form.
    const keep = button(say('play.ledger.op.amend'), saveAmount, { class: 'save' });
    /** @type {(name: string, submit: () => void, field: HTMLElement) => HTMLElement} */
    const entry = (name, submit, field) => h('form', { class: name,
      onsubmit: (/** @type {Event} */ e) => (e.preventDefault(), submit()) }, field);
    const [records, payee] = [h('div'), h('span')];
    const amend = entry('own', saveAmount, h('label', { class: 'record' }, payee, amount));
    const next = form('try', () => act('try', { nonce: (block.nonce + 1) % (mostNonce + 1) }));
    const search = form('search', () => act('search'));
    const link = svg('svg', { class: 'link', viewBox: '0 0 10 10', preserveAspectRatio: 'none' },
      svg('path', { class: 'whole', d: 'M0 10H6.7V0H10' }),
      svg('path', { class: 'snapped',
        d: 'M0 10H6.7V7M6.7 3V0H10M4.9 4.4L8.5 5.6M4.9 5.6L8.5 4.4' }));
    const element = h('article', { class: 'block' }, head,
      h('div', { class: 'contents' }, link, line('prev', prev),
        h('div', { class: 'records' }, records, amend), entry('line note', saveNote, note),
        line('nonce', nonce), line('hash', hash)),
      h('div', {}, line('target', target), verdict),
      h('div', { class: 'buttons' }, keep, next, search));

    /** @type {(from: string, to: string) => string} */
    const pays = (from, to) => say('play.ledger.card.' + (from === 'pow/you' ? 'you-pay' : 'pays'),
      { from: ledger.name(from), to: ledger.name(to) });
    /** @type {(words: string, what: Child[]) => HTMLElement} */
    const record = (words, what) =>
      h('p', { class: 'record' }, h('span', {}, words), h('span', {}, what));

    /** @type {(b: BenchBlock, before: BenchBlock | undefined) => void} */
    function show(b, before) {
      const state = stateOf(b, before);
      const moved = block?.height !== b.height;
      block = b;
      // The hashes below a target such as 0100…0 are those that begin with as many zeros.
      const zeros = '0'.repeat(b.target.match(/^0*1(?=0*$)/)?.[0].length ?? 0);
      update(element, { 'data-height': b.height, 'data-state': state, 'data-fits': b.fits,
        'data-linked': b.linked, 'data-zeros': zeros });
      refill(head, h('h3', {}, say('play.ledger.card.title', { n: b.height })),
        cast.face(b.miner));
      const own = amendable(b);
      refill(records,
        record(say('play.ledger.card.reward', { to: ledger.name(b.miner) }),
          [h('b', {}, String(b.reward))]),
        ...ledger.transfers({ payments: b.payments?.filter(p => p !== own) })
          .map(t => record(pays(t.from, t.shop), t.what)));
      amend.hidden = !own;
      if (own) write(payee, pays(own.from, own.shop));
      for (const [e, text] of new Map([[prev, b.prev], [hash, b.hash], [target, b.target]])) {
        refill(e, ...digits(text));
        update(e, e === target ? { title: text } : { title: text, 'data-hash': text });
      }
      const rule = zeros && ['valid', 'high'].includes(state) ? '.zeros' : '';
      write(verdict, say('play.ledger.card.' + state + rule, { zeros }));
      verdict.title = state === 'refused' ? b.rule : say('play.ledger.card.odds', { n: b.work });
      note.title = b.note;

      amount.readOnly = !offer(element, 'amend', b.height);
      nonce.readOnly = Boolean(scene.current() || before?.rule);
      offer(next, 'try', b.height);
      offer(search, 'search', b.height);
      // What is being typed stays, but the engine's word counts after an undo or a rewind.
      const saved = [b.height, b.note, session.frame.done, scene.step()?.id].join();
      if (filled !== (filled = saved)) {
        if (moved || !note.matches(':focus')) note.value = b.note;
        amount.value = String(own?.amount ?? '');
      }
      if (moved || !nonce.matches(':focus')) nonce.value = String(b.nonce);
    }
    return { element, show };
  }

  /** @returns {Child[]} the hashes that the latest search has tried */
  function guesses() {
    const { guesses, last } = ledger.state();
    if (!guesses) return [];
    const found = guesses.at(-1)?.fits;
    const items = guesses.map(({ nonce, hash, fits }, k) =>
      h('li', { class: fits ? 'fits' : null, style: `--part:${(k / guesses.length).toFixed(2)}` },
        h('small', {}, String(nonce)), h('code', {}, digits(hash))));
    return [
      h('p', {}, say(found ? 'play.ledger.guesses' : 'play.ledger.guesses.none', { n: last })),
      h('ol', {}, items),
    ];
  }

  /** @type {(host: HTMLElement) => () => void} */
  function mountCards(host) {
    let end = Infinity; // the height of the last card
    /** @type {{done: number, rows: Cell[][]} | undefined} what is being typed would change */
    let draft;
    const [differs, isNewStep, isNewRoom, isNewTop] = Array.from({ length: 4 }, watcher);
    let valid = 0; // the height up to which the copy was valid when it was last shown

    /** @param {Parameters<Preview>[0]} arg */
    async function preview(arg) {
      const block = ledger.state().blocks.find(b => b.height === arg.height);
      const saved = arg.amount ? block && amendable(block)?.amount : block?.note;
      const [panel] = await session.query({ op: 'preview', arg: { note: '', ...arg } });
      const { rows } = panel ?? {};
      const changed = (arg.amount ?? arg.note) !== saved;
      draft = rows && changed ? { done: session.frame.done, rows } : undefined;
      show();
    }

    const cards = Array.from({ length: 4 }, () => makeCard(preview));
    const strip = h('div', { class: 'strip', role: 'group',
      'aria-label': say('play.ledger.strip') });
    const row = h('div', { class: 'cards' }, cards.map(c => c.element));
    const tried = h('div', { class: 'guesses' });
    const sums = h('p', { class: 'sums' });
    host.append(h('div', { class: 'overview' }, strip, sums), row, tried);

    function show() {
      const { frame } = session;
      const state = ledger.state();
      const best = state.nodes.reduce((a, b) => (b.work > a.work ? b : a));
      refill(sums, h('span', {}, say('play.ledger.sums.yours', state.yours)),
        h('span', {}, say('play.ledger.sums.theirs', best)));
      const step = scene.step()?.id;
      if (isNewStep(step) || draft?.done !== frame.done) draft = undefined;
      const room = host.clientWidth < 600 ? 3 : 4;
      const chain = JSON.stringify(state.blocks);
      if (!differs(step, room, scene.isUnderway(), frame.done, end, draft, chain)) return;

      const blocks = state.blocks.map((b, k) => {
        const [hash, fits, linked, rule] = draft?.rows[k]?.map(cell => cell.text ?? '') ?? [];
        return hash ? { ...b, hash, fits: fits === 'true', linked: linked === 'true', rule } : b;
      });
      const top = blocks[blocks.length - 1].height;
      const resized = isNewTop(top);
      if (resized || scene.current()) end = Infinity;
      else if (valid < end && state.yours.height === end) end++; // to the next block to repair
      valid = state.yours.height;
      const first = Math.max(0, Math.min(end, top) - blocks[0].height + 1 - room);
      const seen = blocks.slice(first, first + room);
      cards.forEach(({ element, show }, k) => {
        element.hidden = !seen[k];
        if (seen[k]) show(seen[k], blocks[first + k - 1]);
      });
      update(row, { style: `--room:${room}` });

      /** @param {number} height to show on the second card, beside the block that it quotes */
      function turnTo(height) {
        end = Math.max(height - 1, blocks[0].height) + room - 1;
        show();
      }
      refill(strip, ...blocks.map((b, k) =>
        button(String(b.height), () => turnTo(b.height), {
          'data-key': b.height,
          'data-state': stateOf(b, blocks[k - 1]),
          'aria-pressed': String(seen.includes(b)),
          'aria-label': say(b.rule ? 'play.ledger.strip.invalid' : 'play.ledger.card.title',
            { n: b.height }),
        })));
      if (isNewRoom(room) || resized) strip.scrollLeft = strip.scrollWidth;
      refill(tried, ...guesses());
      ledger.paint();
    }
    return show;
  }

  /** Makes the controls for the user's chain as a whole. */
  function makeTools() {
    /** @type {(op: string, name: string, range: Attributes) => HTMLElement} */
    function counted(op, name, range) {
      const input = h('input', { type: 'number', name, required: true, min: 1, ...range });
      const made = form(op, () => session.act({ op, arg: { [name]: input.valueAsNumber } }),
        h('label', {}, h('span', {}, say(`play.ledger.op.${op}.${name}`)), input));
      made.classList.add('fields');
      return made;
    }
    /** @type {(op: string) => HTMLElement} */
    const plain = op => form(op, () => session.act({ op }));
    return h('div', { class: 'tools forms' }, counted('truncate', 'height', { value: 12 }),
      counted('mine', 'blocks', { max: 10, value: 1 }), ['add', 'copy', 'publish'].map(plain));
  }

  return { mountCards, makeTools };
})();
