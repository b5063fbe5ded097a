// MapReduce's picture: the pages with their partial counts, the shuffle, and the piles with their
// sums. All of it is read from the job's files: see playgrounds.mrJob.

/** @typedef {{word: string, pile: number, parts: number[], total?: string}} MRCount */

/**
 * @typedef {object} MRTask a page or a pile
 * @property {string} [text] how a page begins
 * @property {{node: string, since: number, state: 'busy' | 'done' | 'lost' | 'void'}[]} [attempts]
 * @property {boolean} done
 * @property {MRCount[]} [top]
 * @property {number} different how many words there are, of which top has the most frequent
 * @property {number[]} [sources] the pages that have words for a pile
 */

(() => {
  const boss = 'mr/coordinator';
  const [mostPages, pileCount] = [6, 3];
  /** @type {MRTask} stands for each page and pile before the first job */
  const blank = { done: false, different: 0 };

  /** @type {(pile: number) => HTMLElement} a shape, so that piles differ not by colour alone */
  const sign = pile => h('i', { class: 'sign pile' + pile });

  /** @type {(task: MRTask) => string} */
  const stateOf = ({ done, attempts }) => (done ? 'done' : (attempts?.at(-1)?.state ?? 'waiting'));

  /** @type {(task: MRTask) => HTMLElement} who has the task, after the one who had it before */
  function holders({ attempts = [] }) {
    const last = attempts.find(a => a.state === 'done') ?? attempts.at(-1);
    const other = last && attempts[attempts.indexOf(last) - 1];
    const marks = { busy: '', done: '✓', lost: '✗', void: '✗' };
    return h('div', { class: 'holders' }, [other, last].map(a => {
      if (!a) return '';
      const title = told('play.mr.attempt.' + a.state, { node: a.node });
      return h('span', { class: 'holder ' + a.state, title },
        cast.face(a.node, a.state === 'lost' ? ['down'] : []),
        a === last ? [h('span', {}, cast.name(a.node)), h('small', {}, marks[a.state])] : '→');
    }));
  }

  /** @type {(task: MRTask, now: number) => Child} how long the boss has waited for the task */
  function clock(task, now) {
    const first = task.attempts?.[0];
    const s = task.done || !first ? 0 : Math.floor((now - first.since) / 1e9);
    return s ? h('p', { class: 'clock' }, say('play.mr.waited', { s })) : '';
  }

  /**
   * Lists as many of a task's words as fit.
   * @param {MRTask} task
   * @param {number} lines
   * @param {(count: MRCount) => Child[]} after the word
   */
  function words({ top = [], different }, lines, after) {
    const shown = top.slice(0, different > lines ? lines - 1 : lines);
    const n = different - shown.length;
    return h('ul', {},
      shown.map(c => h('li', { class: 'slip pile' + c.pile, title: c.word },
        sign(c.pile), h('bdi', {}, c.word), after(c))),
      n ? h('li', { class: 'more' }, say('play.mr.more', { n })) : '');
  }

  /** @type {(text?: string) => string} drops the spaces that part Chinese characters */
  const asWritten = (text = '') => text.replace(/(?<=\p{sc=Han}) (?=\p{sc=Han})/gu, '');

  /** @type {(task: MRTask, n: number, now: number) => HTMLElement} */
  const page = (task, n, now) =>
    h('div', { class: 'page ' + stateOf(task) },
      holders(task),
      h('div', { class: 'sheet' }, h('b', {}, say('play.mr.page', { n: n + 1 })),
        h('p', { dir: 'auto', title: asWritten(task.text) }, asWritten(task.text))),
      h('div', { class: 'slips' }, clock(task, now),
        words(task, 4, c => [h('b', {}, String(c.parts[0]))])));

  /** @type {(count: MRCount) => Child[]} */
  function sum({ parts, total }) {
    if (total && parts.length === 1) return [h('b', {}, total)];
    const result = h('b', { class: total ? null : 'open' }, '= ' + (total ?? '?'));
    return [h('span', { class: 'parts' }, parts.join('+')), result];
  }

  /** @type {(task: MRTask, n: number, mapped: boolean) => HTMLElement} */
  const pile = (task, n, mapped) =>
    h('div', { class: `pile pile${n} ${stateOf(task)}` },
      h('header', {}, h('b', {}, sign(n), say('play.mr.pile', { n: n + 1 })), holders(task)),
      task.attempts && !task.different ? h('p', { class: 'more' }, say('play.mr.empty')) : '',
      !task.attempts && mapped ? h('p', { class: 'more' }, say('play.mr.unclaimed')) : '',
      words(task, 5, sum));

  /** @type {(task: MRTask, n: number, pages: number) => SVGElement[]} from pages to a pile */
  const wires = ({ sources = [] }, n, pages) =>
    sources.map(k => {
      const from = (100 * (k + 0.5 + 0.14 * (n - 1))) / pages;
      const to = (100 * (n + 0.5 + 0.04 * (k - (pages - 1) / 2))) / pileCount;
      return svg('path', { d: `M${from} 0C${from} 60 ${to} 40 ${to} 100` });
    });

  /** @type {(name: string) => HTMLElement} */
  const heading = name =>
    h('h3', {}, h('b', {}, say(`play.mr.${name}.term`)), ' ',
      h('span', {}, say(`play.mr.${name}.means`)));

  /** The scene tells of six pages. With fewer, its cues would never be met. */
  function leaveScene() {
    scene.leave();
    session.run(true);
    notice.show({ text: { key: 'play.mr.story.short' }, brief: true });
  }

  /** Makes the form for the user's text. It explains the limits better than the engine does. */
  function makeForm() {
    const [control] = session.controls('world').filter(c => c.op === 'count');
    const form = forms.make(control, {});
    const [text] = form.getElementsByTagName('textarea');
    const most = control.fields?.[0].max ?? Infinity;
    form.querySelector('button')?.classList.add('primary');
    /** @param {Event} e */
    function check(e) {
      text.blur(); // not every browser gives a tapped button the focus
      const { size } = new Blob([text.value]);
      if (size > 0 && size <= most) return;
      e.preventDefault();
      e.stopPropagation();
      const key = size ? 'play.mr.too-long' : 'play.mr.no-words';
      const args = { size: String(size), most: String(most) };
      notice.show({ text: { key, args }, brief: true });
    }
    const element = h('div', { class: 'forms' }, form);
    element.addEventListener('submit', check, { capture: true });
    return element;
  }

  pictures.mr = {
    // In a scene, the text is below the sentence that asks for it.
    get takes() {
      return scene.current() ? [] : ['count'];
    },
    cast: ({ id }) => (id === boss ? cast.boss() : cast.colleague(Number(id.at(-1)))),
    talks: (a, b) => a.id === boss || b.id === boss,
    // The tasks count from 0, but pages and piles from 1.
    reword({ key, args }) {
      for (const name in args) if (name.endsWith('ID_N')) args[name] = `${Number(args[name]) + 1}`;
      return inOwnWords({ key, args });
    },
    mount(host) {
      const { nodes } = session.frame;
      const [pages, piles] = ['pages', 'piles'].map(name => h('div', { class: name }));
      const bundles = Array.from({ length: pileCount }, (_, n) =>
        svg('svg', { class: 'pile' + n, viewBox: '0 0 100 100', preserveAspectRatio: 'none' }));
      const result = h('p', { class: 'result' });
      host.append(makeForm(),
        h('div', { class: 'team' }, stage.seat(boss).element,
          stage.row(nodes.filter(n => n.id !== boss))),
        h('div', { class: 'board' }, heading('map'), pages, heading('shuffle'),
          h('div', { class: 'wires', 'aria-hidden': 'true' }, bundles), heading('reduce'), piles,
          result),
      );
      let drawn = '';

      return ({ nodes, extra, now, verdict }) => {
        for (const n of nodes) write(stage.seat(n.id).note, phrase(n.lines?.[0]));
        /** @type {{pages: MRTask[], piles: MRTask[]}} */
        const job = extra ??
          { pages: Array(mostPages).fill(blank), piles: Array(pileCount).fill(blank) };
        const shown = JSON.stringify([job, verdict.state, Math.floor(now / 1e8)]);
        if (drawn === shown) return;
        drawn = shown;
        if (scene.current() && job.pages.length < mostPages) queueMicrotask(leaveScene);
        refill(pages, ...job.pages.map((task, n) => page(task, n, now)));
        const mapped = job.pages.every(task => task.done);
        refill(piles, ...job.piles.map((task, n) => pile(task, n, mapped)));
        job.piles.forEach((task, n) => {
          bundles[n].classList.toggle('drawn', Boolean(task.attempts));
          bundles[n].replaceChildren(...wires(task, n, job.pages.length));
        });
        const right = job.piles.every(task => task.done) && !verdict.check;
        write(result, right ? say('play.mr.result') : '');
      };
    },
  };
})();
