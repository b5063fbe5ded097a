// The page of a failure: the report, the quoted lines and the story, and the steps of the run.

(() => {
  const { failure } = given;
  const { run, steps, broke } = recorded;
  const root = document.documentElement;
  /** @type {string[]} */
  const culprits = failure.nodes ?? [];
  /** @type {{at: number, who: string, text: string, fault: boolean}[]} */
  const story = failure.story ?? [];
  const opening = broke < 0 ? steps.length - 1 : broke;
  const servers = recorded.frameAt(steps.length - 1).frame.nodes.filter(n => !n.client);
  const isRaft = servers.length > 0 && servers.every(n => n.group === 'raft' && n.facts);

  /** @type {(text: string) => HTMLElement} further lines, such as a history, keep their columns */
  function paragraph(text) {
    const [first, ...rest] = text.split('\n');
    const isTable = rest.some(line => /\S {2,}\S/.test(line));
    return isTable ? h('dd', {}, first, h('pre', {}, rest.join('\n'))) : h('dd', {}, text);
  }

  /** @type {(fields: {label: string, text: string}[] | null) => HTMLElement[]} */
  const rows = fields => (fields ?? []).flatMap(f => [h('dt', {}, f.label), paragraph(f.text)]);

  /** @type {(line: any) => HTMLElement} see Line in failure.go */
  function excerpt({ file, number, func, code, remark, before = [], after = [] }) {
    /** @type {(n: number, text: string, look?: string) => HTMLElement} */
    const row = (n, text, look) =>
      h('div', { class: look }, h('span', {}, String(n)), h('code', {}, text));
    return h('figure', {},
      h('figcaption', {}, h('b', {}, `${file}:${number}`), ' ',
        func && !remark.includes(func) ? func : '', h('i', {}, remark)),
      before.map((/** @type {string} */ text, /** @type {number} */ k) =>
        row(number - before.length + k, text)),
      code ? row(number, code, 'quoted') : '',
      after.map((/** @type {string} */ text, /** @type {number} */ k) =>
        row(number + 1 + k, text)));
  }

  /** Shows the fields of the selected server. */
  function showFields() {
    const { selected, frame } = session;
    const { all, changed, read } = recorded.fields(selected);
    byId('inspector').hidden = !Object.keys(all).length;
    const node = frame.nodes.find(n => n.id === selected);
    if (!node) return;
    refill(byId('inspector'),
      h('div', { id: 'facts' }, h('h2', {}, cast.label(node)),
        h('span', {}, say('failure.fields', { time: inSeconds(read) }))),
      h('ul', {}, Object.entries(all).map(([name, value]) =>
        h('li', { class: name in changed ? 'changed' : null },
          h('span', {}, name), ' ', recorded.brief(value, 100)))));
  }

  /** Shows the lines that the code has logged so far, the latest first. */
  function showLog() {
    /** @type {number[] | undefined} */
    const latest = recorded.lens('Log')?.latest(steps[session.step]);
    byId('logged').hidden = !latest;
    byId('logged').lastElementChild?.replaceChildren(...(latest ?? []).map(i => h('li', {},
      h('time', {}, inSeconds(run.at[i]) + 's '), h('b', {}, run.lanes[run.lane[i]] ?? ''),
      ' ' + run.state(i))));
  }

  /** Says which moment this is, and which faults are active. */
  function showMoment() {
    const { step, frame: { now } } = session;
    /** @type {{From: number, start: string, kind?: string, groups?: string[][]}[]} */
    const bands = recorded.faults.all;
    /** @type {typeof bands} */
    const active = recorded.faults.activeAt(steps[step]);
    const faults = new Set(active.map(b => {
      // The story has them in the reader's language, unless it has left some out.
      const together = bands.filter(other => other.From === b.From);
      const said = story.filter(l => l.fault && l.at === b.From);
      return said.length === together.length ? said[together.indexOf(b)].text : b.start;
    }));
    const last = recorded.whole ? 'failure.end' : 'failure.cut';
    const end = failure.event < 0 ? last : 'failure.earlier';
    const name = step !== opening ? '' : broke < 0 ? end : 'failure.broke';
    refill(byId('moment'), h('time', {}, (now / 1e9).toFixed(6) + 's'),
      h('b', { class: step === broke ? 'broke' : null }, name && say(name)),
      ...[...faults].map(text => h('span', { class: 'fault' }, '⚡ ' + text)));
    // A scenario may record a fault without saying which links it cuts. And only Raft's ring has
    // room for lines: the other picture draws a box around each side of a partition.
    const isVague = active.some(b => !b.kind || (b.kind === 'partition' && !b.groups));
    byId('links').style.visibility = isRaft && !isVague ? '' : 'hidden';
  }

  session.changed = () => {
    const { frame, step } = session;
    cast.take(frame);
    showMoment();
    stage.draw(frame);
    for (const id of culprits.filter(id => run.lanes.includes(id)))
      update(stage.seat(id).element, { 'data-blame': say('failure.culprit') });
    showFields();
    showLog();
    byId('doubt').hidden = !frame.nodes.some(n => n.facts?.guessed.length ||
      n.role?.endsWith('?'));
    inputById('scrub').value = String(step);
    update(byId('back'), { 'aria-disabled': step === 0 });
    update(byId('step'), { 'aria-disabled': step === steps.length - 1 });
    const told = story.findLastIndex(l => l.at <= frame.now || step === steps.length - 1);
    lines.forEach((line, k) => update(line, { 'aria-current': k === told }));
    const [list, line] = [byId('tale').lastElementChild, lines[told]];
    if (list && line && Math.abs(line.offsetTop - list.scrollTop - list.clientHeight / 2) >
      list.clientHeight / 2 - line.offsetHeight) list.scrollTop = line.offsetTop - 100;
  };

  /** @param {number} step */
  function go(step) {
    session.step = Math.max(0, Math.min(step, steps.length - 1));
    Object.assign(session, recorded.frameAt(session.step));
    if (isRaft) session.frame.nodes = session.frame.nodes.filter(n => !n.client);
    session.changed();
  }

  const lines = story.map(({ at, who, text, fault }) => h('button', {
    type: 'button', class: fault ? 'fault' : null,
    disabled: run.first > 0 && at < run.at[run.first] ? '' : null,
    onclick: () => go(steps.findLastIndex(i => run.at[i] <= at)),
  }, h('time', {}, inSeconds(at) + 's'), h('span', {}, h('b', {}, who), ' ', text)));

  /** Opens the viewer's page at the same step. */
  function openViewer() {
    const frame = /** @type {HTMLIFrameElement} */ (byId('viewer'));
    function follow() {
      const inner = /** @type {any} */ (frame.contentWindow);
      if (root.dataset.theme !== inner.document.documentElement.dataset.theme) {
        inner.document.documentElement.dataset.theme = isDark() ? 'light' : 'dark';
        inner.setTheme(); // which switches to the other
      }
      inner.choose(run.seq.indexOf(session.step === broke ? failure.event : session.frame.seq,
        run.first));
      inner.focus();
    }
    /** @type {HTMLDialogElement} */ (byId('recorded')).showModal();
    if (frame.srcdoc) return follow();
    frame.onload = follow;
    frame.srcdoc = given.viewer;
  }

  const isDark = () => (root.dataset.theme ? root.dataset.theme === 'dark'
    : matchMedia('(prefers-color-scheme: dark)').matches);

  byId('fields').append(...rows(failure.fields));
  byId('further').append(...rows(failure.further));
  for (const quote of failure.code ?? [])
    byId('quotes').append(h('h3', {}, quote.heading), ...quote.lines.map(excerpt));
  byId('quotes').hidden = !failure.code;
  byId('tale').lastElementChild?.append(...lines.map(line => h('li', {}, line)));
  byId('tale').hidden = !lines.length;
  byId('return').dataset.say = broke < 0 ? 'failure.to-end' : 'failure.to-break';
  language.apply();

  const clicks = {
    back: () => go(session.step - 1),
    step: () => go(session.step + 1),
    return: () => go(opening),
    dense: openViewer,
    theme: () => (root.dataset.theme = isDark() ? 'light' : 'dark'),
  };
  for (const [id, f] of Object.entries(clicks)) byId(id).addEventListener('click', f);
  /** @type {Record<string, () => unknown>} */
  const keys = { ArrowLeft: clicks.back, ArrowRight: clicks.step, v: clicks.return };
  addEventListener('keydown', e => {
    if (!keys[e.key] || e.ctrlKey || e.altKey || e.metaKey) return;
    e.preventDefault();
    keys[e.key]();
  });
  inputById('scrub').max = String(steps.length - 1);
  byId('scrub').addEventListener('input', () => go(Number(inputById('scrub').value)));

  session.lab.id = isRaft ? 'raft' : 'store';
  // The report and the user's code know the nodes by these names.
  picture().cast = ({ id }) =>
    ({ name: run.names[run.laneNamed(id)] ?? id,
      ...(id.endsWith('coordinator') ? { look: 'boss' } : {}) });
  // A message without plain words shows what it has.
  picture().reword = (usual, says) => (!usual.key.startsWith('chat.unknown') ? usual : {
    key: usual.key.replace('chat.', 'failure.'),
    args: { ...usual.args, says: recorded.brief(says, 200).replaceAll('\\"', '"') },
  });
  session.selected = culprits[0] ?? failure.code?.[0].node ?? servers[0]?.id ?? '';
  session.opened = true;
  go(opening);
  root.dataset.ready = 'true';
})();
