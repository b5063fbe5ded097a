// What to do: the labs, their challenges, things to try, hints, and the verdict of the checks.

const guide = (() => {
  let [tip, hints] = [0, 0];
  let [drawn, subject, judged] = ['', '', ''];

  /** @type {(setup: Setup) => string} */
  const solvedKey = setup => `solved.${session.lab.id}.${setup.id}`;

  /** Returns the two setups that the lab's switch chooses between, if the site has them. */
  const switched = () =>
    (labScripts[session.lab.id]?.switch ?? []).filter(id =>
      session.lab.setups.some(s => s.id === id),
    );

  function toggle() {
    const { lab, setup } = session;
    const [off, on] = switched();
    if (![off, on].includes(setup.id)) return '';
    const onchange = () => (location.hash = address.of(lab.id, setup.id === on ? off : on));
    const box = { type: 'checkbox', role: 'switch', checked: setup.id === on, onchange };
    return h('label', { id: 'switch' }, h('input', box), say(`play.${lab.id}.switch`));
  }

  /** Returns the keys of the hints, or of the thing to try, that are shown. */
  function advice() {
    const { lab, setup } = session;
    if (setup.challenge) return setup.hints.slice(0, hints);
    const tips = numbered(`play.${lab.id}.try`);
    return tips.length ? [tips[tip % tips.length]] : [];
  }

  /** Returns the cues at which that advice needs time to stop. */
  function cues() {
    const pauses = labScripts[session.lab.id]?.pauses;
    return session.watching ? [] : advice().flatMap(key => pauses?.[key] ?? []);
  }

  function navigation() {
    const { site, lab, setup } = session;
    /** @type {(href: string, current: boolean, ...children: Child[]) => HTMLElement} */
    const link = (href, current, ...children) =>
      h('a', { href, 'data-key': href, 'aria-current': current ? 'page' : null }, children);
    refill(byId('labs'), ...site.labs.map(l => link(address.of(l.id), l === lab, say(l.title))));
    const guided = scene.current();
    const scenes = scene.allOf(lab).map(s =>
      link(address.ofScene(lab.id, s.id), s === guided, '▶\ufe0e ', say(scene.keyOf(s, 'title'))),
    );
    const [off, on] = switched();
    const listed = lab.setups.filter(s => s.id !== on);
    listed.sort((a, b) => Number(a.challenge) - Number(b.challenge));
    const setups = listed.map(s => {
      const solved = remembered.get(solvedKey(s));
      const label = solved ? say('play.page.solved') : say('play.page.challenge');
      const named = { role: 'img', 'aria-label': label, title: label };
      const star = h('span', named, solved ? '★' : '☆');
      const current = !guided && (s === setup || (s.id === off && setup.id === on));
      return link(address.of(lab.id, s.id), current, s.challenge ? star : '', say(s.title));
    });
    refill(byId('setups'), ...scenes, ...setups);
    for (const id of ['labs', 'setups']) {
      const [nav, here] = [byId(id), byId(id).querySelector('[aria-current]')];
      if (here instanceof HTMLElement) nav.scrollLeft = here.offsetLeft - nav.offsetLeft - 40;
    }
    write(byId('title'), say(lab.title) + (site.own ? ' · ' + say('play.page.own') : ''));
    const title = guided ? scene.keyOf(guided, 'title') : setup.title;
    refill(byId('menu'), h('b', {}, byId('title').textContent), h('span', {}, say(title)));
    document.title = [say(title), say(lab.title), byId('home').textContent].join(' · ');
  }

  /** Plays the stored solution. */
  async function watch() {
    const { setup } = session;
    const path = setup.solution ?? '';
    const text = await fetch(path).then(r => (r.ok ? r.text() : '')).catch(() => '');
    if (session.opening || session.setup !== setup) return; // the user has gone elsewhere
    if (!text) return notice.show({ text: { key: 'play.page.load' }, details: path });
    if (!(await session.open({ case: text, to: 0 }, setup.env))) return;
    session.watching = true;
    session.run(true);
  }

  /** @type {(label: string, ...children: Child[]) => HTMLElement} */
  const paragraph = (label, ...children) => h('p', {}, h('b', {}, label), ' ', children);

  function task() {
    const { lab, setup } = session;
    /** @type {(id: string, f: () => unknown) => HTMLElement} */
    const offer = (id, f) => button(say('play.page.' + id), () => (f(), draw()), { id });
    if (!setup.challenge) {
      const about = h('p', { class: 'faint' },
        told(setup.id === 'free' ? lab.about : setup.about));
      if (session.site.own) return [about]; // the things to try rely on the reference's timers
      const next = () => offer('next', () => tip++);
      const tips = advice().map(key => paragraph(say('play.page.try'), told(key), ' ', next()));
      return [about, ...(tips.length ? tips : [h('p', {}, told(setup.about))]), toggle()];
    }
    const more =
      hints < setup.hints.length
        ? offer('hint', () => hints++)
        : setup.solution && offer('watch', watch);
    const lines = [
      paragraph(say('play.page.goal'), told(setup.about)),
      ...advice().map((key, k) => paragraph(say('play.page.hint.n', { n: k + 1 }), told(key))),
    ];
    lines.at(-1)?.append(' ', more ?? '');
    return lines;
  }

  /** Lists what the checks don't cover in the user's own code. */
  function unchecked() {
    const items = (session.frame.unchecked ?? []).map(p => h('li', {}, phrase(p)));
    const title = h('summary', {}, `${say('play.unchecked.title')} (${items.length})`);
    if (!items.length) return '';
    return h('details', { id: 'unchecked', 'data-key': 'unchecked' }, title, h('ul', {}, items));
  }

  function verdict() {
    const { lab, setup, frame } = session;
    const { state, check = '', paper, text } = frame.verdict;
    if (state === 'ok') return '';
    /** @type {(part: string) => string} */
    const hint = part => (language.has(part + check) ? say(part + check) : '');
    const next = lab.setups.slice(lab.setups.indexOf(setup) + 1).find(s => s.challenge);
    const time = inSeconds(frame.verdict.at ?? frame.now);
    const won = state === 'won';
    const headline = won && session.watching ? 'watched' : state;
    const rewind = () => session.seek(frame.now - 1e9);
    return h(
      'div',
      { class: 'outcome ' + state },
      h('h2', {}, say('play.page.verdict.' + headline)),
      ownCode.explain(frame.verdict, hint('play.what.') && h('p', {}, hint('play.what.')),
        won ? setup.won && h('p', {}, told(setup.won)) : h('p', {}, hint('play.rule.'))),
      (check || text) && h('details', { 'data-key': 'found' }, [
        h('summary', {}, say('play.page.found')),
        check && h('p', {}, say('play.page.check', { time })),
        h('pre', { lang: 'en', tabindex: 0 }, [check, text, paper].filter(Boolean).join('\n')),
      ]),
      h(
        'div',
        { class: 'row' },
        button(say('play.page.rewind'), rewind, { id: 'rewind' }),
        won && next ? h('a', { href: address.of(lab.id, next.id) }, say('play.page.onward')) : '',
      ),
    );
  }

  function draw() {
    const { lab, setup, frame, watching } = session;
    const { state } = frame.verdict;
    if (subject !== (subject = lab.id + '/' + setup.id)) [tip, hints] = [0, 0];
    const guided = scene.current()?.id;
    const plan = [subject, guided, language.current(), tip, hints, state, frame.verdict.at];
    if (drawn === (drawn = JSON.stringify([plan, frame.unchecked, !frame.warnings]))) return;
    if (state === 'won' && !watching && judged !== state && !guided)
      remembered.set(solvedKey(setup), '1');
    navigation();
    refill(byId('task'), ...task(), unchecked());
    byId('task').scrollTop = hints ? byId('task').scrollHeight : 0; // a phone has room for one
    refill(byId('verdict'), verdict());
    const broken = Boolean(frame.verdict.check); // a goal may be reached without that
    const [look, key] = broken
      ? ['bad', 'play.page.checks.broken']
      : frame.unchecked
        ? frame.warnings ? ['bad', 'play.own.warned'] : ['faint', 'play.unchecked.verdict']
        : ['good', 'play.page.checks.hold'];
    write(byId('checks'), say(key));
    update(byId('checks'), { class: look });
    if (judged !== state && state !== 'ok') byId('verdict').scrollIntoView({ block: 'nearest' });
    judged = state;
  }

  const menu = byId('menu');
  menu.addEventListener('click', () =>
    update(menu, { 'aria-expanded': menu.ariaExpanded !== 'true' }));
  for (const id of ['labs', 'setups'])
    byId(id).addEventListener('click', () => update(menu, { 'aria-expanded': false }));

  return { draw, cues };
})();
