// The chat, and the experts' tabs. They cost more than the stage and are drawn less often.

/**
 * @typedef {object} Tab
 * @property {string} id
 * @property {string} title
 * @property {(host: HTMLElement) => void} draw
 */

const views = (() => {
  const interval = 250; // real ms, while time runs
  /** @type {Map<string, HTMLElement>} by tab */
  const hosts = new Map();
  const expert = /** @type {HTMLDetailsElement} */ (byId('expert'));
  /** @type {Tab[]} */
  let tabs = [];
  let [chosen, belongs] = ['', ''];
  let notBefore = 0;
  let timer = 0;

  /** @type {(id: string, title: string, make: () => Child[]) => Tab} */
  const plain = (id, title, make) => ({ id, title, draw: host => refill(host, ...make()) });

  /** @type {(viewer: Viewer) => Tab[]} */
  function offered({ lenses, run }) {
    const { frame } = session;
    /** @param {Lens} lens That of operations shows a history only at an event of one. */
    function latest(lens) {
      let i = run.n - 1;
      while (lens.name === 'Operations' && i > 0 && !/^(invoke|return)$/.test(run.kind(i))) i--;
      return i;
    }
    const shared = lenses
      .filter(l => l.sees() && l.panel)
      .map(l => plain(l.name, say('view.tab.' + l.name), () => [l.panel?.(latest(l))]));
    const overview = () => frame.panels.map(drawPanel);
    return [
      ...(frame.panels.length ? [plain('overview', say('play.page.tab.overview'), overview)] : []),
      ...shared,
      plain('flight', say('play.page.tab.flight'), () => [lists.messages()]),
      plain('actions', say('play.page.tab.actions'), () => [lists.actions()]),
    ];
  }

  /** @param {string} id */
  function choose(id) {
    chosen = id;
    drawNow();
    byId('tab-' + id).focus();
  }

  /** @param {Viewer} viewer */
  function drawTabs(viewer) {
    const owner = [session.lab.id, session.setup.id, language.current()].join();
    if (owner !== belongs) {
      hosts.clear();
      if (!belongs.startsWith(session.lab.id + ',')) chosen = '';
    }
    belongs = owner;

    tabs = offered(viewer);
    const open = tabs.find(t => t.id === chosen) ?? tabs[0];
    const buttons = tabs.map(t =>
      button(t.title, () => choose(t.id), {
        id: 'tab-' + t.id,
        'data-key': t.id,
        role: 'tab',
        'aria-selected': String(t === open),
        'aria-controls': 'lens',
        tabindex: t === open ? 0 : -1,
      }),
    );
    refill(byId('tablist'), ...buttons);
    const host = hosts.get(open.id) ?? h('div', { id: 'view-' + open.id });
    hosts.set(open.id, host);
    if (!host.isConnected) byId('lens').replaceChildren(host);
    update(byId('lens'), { 'aria-labelledby': 'tab-' + open.id });
    open.draw(host);

    const m = session.message;
    const heading = m && h('h3', {}, `${nameOfMessage(m)}: ${m.from} → ${m.to}`);
    refill(byId('content'), heading, m?.says === undefined ? '' : viewer.tree(m.says));
  }

  function drawNow() {
    clearTimeout(timer);
    timer = 0;
    const began = performance.now();
    const viewer = record.view();
    if (expert.open) drawTabs(viewer);
    const moment = session.moment();
    const last = viewer.run.seq.findLastIndex(seq => seq <= moment);
    chat.show({ ...viewer, name: cast.name, face: cast.face, routine: picture().routine }, last);
    // On a slow machine the views take a fifth of the time at most.
    notBefore = began + Math.max(interval, 5 * (performance.now() - began));
  }

  function draw() {
    const moving = session.running || session.target !== undefined;
    if (!moving) drawNow();
    else timer ||= setTimeout(drawNow, notBefore - performance.now());
  }

  expert.addEventListener('toggle', () => {
    if (!expert.open) return;
    drawNow();
    expert.scrollIntoView({ block: 'nearest' });
  });
  byId('tablist').addEventListener('keydown', e => {
    const k = tabs.findIndex(t => 'tab-' + t.id === document.activeElement?.id);
    const next = { ArrowRight: k + 1, ArrowLeft: k - 1, Home: 0, End: -1 }[e.key];
    if (next === undefined) return;
    e.preventDefault();
    choose(tabs[(next + tabs.length) % tabs.length].id);
  });

  return { draw };
})();
