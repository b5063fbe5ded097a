// The selected event, and the buttons and keys that change it.
const view = {
  sel: -1,
  hidden: new Set(),
  off: new Set(),
  mask: null,
  reach: '',
  passes: () => true,
  dims: () => false,
};

const shownName = id => run.names[run.laneNamed(id)] ?? id;

// choose selects an event.
function choose(i, scroll = true) {
  if (i < run.first || i >= run.n) return;
  view.sel = i;
  if (view.reach) view.mask = run.reach(i, view.reach === 'past');
  if (self === top) history.replaceState(null, '', run.address(i)); // a frame has no address
  at('selected').replaceChildren(element('time', {}, seconds(run.at[i])), ' ', what(i));
  eventPanel(i);
  statePanel(i);
  listPanel(i);
  story.mark(i);
  if (!at('chat').hidden) chat.show({ run, tree, choose, name: shownName }, i);
  if (scroll) diagram.show(i);
  else diagram.draw();
}

// step selects the next event, in direction 1 or -1, that passes the filter and ok. It reports
// whether
// there is one.
function step(by, ok = () => true) {
  for (let i = view.sel + by; i >= run.first && i < run.n; i += by) {
    if (view.passes(i) && ok(i)) {
      choose(i);
      return true;
    }
  }
  return false;
}

// play steps forward until the end, or until the user takes over.
let playing = 0;
function play(on = !playing) {
  clearInterval(playing);
  const next = () => {
    if (!step(1)) play(false);
  };
  playing = on ? setInterval(next, 1000 / Number(at('speed').value)) : 0;
  at('play').setAttribute('aria-pressed', on);
  at('play').dataset.say = on ? 'view.pause' : 'view.play';
  at('play').textContent = say(at('play').dataset.say);
}
at('speed').addEventListener('change', () => {
  if (playing) play(true);
});

function setReach(kind) {
  view.reach = view.reach === kind ? '' : kind;
  view.mask = view.reach ? run.reach(view.sel, view.reach === 'past') : null;
  at('past').setAttribute('aria-pressed', view.reach === 'past');
  at('future').setAttribute('aria-pressed', view.reach === 'future');
  listPanel(view.sel);
  diagram.draw();
}

function setTheme() {
  const root = document.documentElement,
    system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  root.dataset.theme = (root.dataset.theme || system) === 'dark' ? 'light' : 'dark';
  if (self === top) remembered.set('theme', root.dataset.theme);
  ink.read();
  diagram.draw();
}
if (self === top && remembered.get('theme')) {
  document.documentElement.dataset.theme = remembered.get('theme');
  ink.read();
}

function toggleAxis() {
  diagram.setAxis(!diagram.byTime());
  at('axis').setAttribute('aria-pressed', diagram.byTime());
}

const toggleChat = () => toggles.toggle('chat');
at('chat').append(chat.element);

// The slash that focuses the filter must not be typed into it.
let slash = false;
function search() {
  slash = true;
  toggles.set('more', true);
  at('filter').focus();
  at('filter').select();
}
at('filter').addEventListener('beforeinput', e => {
  if (slash && e.data === '/') e.preventDefault();
  slash = false;
});
document.addEventListener('keyup', () => {
  slash = false;
});

const fit = () => {
  diagram.zoom(1e-9);
};
const follow = () => {
  const a = run.arrivals(view.sel);
  if (a.length) choose(a[0]);
};
const back = () => {
  if (run.cause[view.sel] >= 0) choose(run.cause[view.sel]);
};
const sameLane = by => {
  const l = run.lane[view.sel];
  step(by, i => run.lane[i] === l);
};
const toBreak = () => {
  if (run.broke >= 0) {
    choose(run.broke);
    diagram.show(run.broke, true);
  }
};

const keys = {
  ArrowRight: () => step(1),
  ArrowLeft: () => step(-1),
  j: () => step(1),
  k: () => step(-1),
  ' ': () => play(),
  n: () => choose(story.step(view.sel, 1)),
  N: () => choose(story.step(view.sel, -1)),
  Enter: follow,
  Backspace: back,
  v: toBreak,
  p: () => setReach('past'),
  f: () => setReach('future'),
  t: toggleAxis,
  '+': () => diagram.zoom(1.4),
  '=': () => diagram.zoom(1.4),
  '-': () => diagram.zoom(1 / 1.4),
  0: fit,
  '/': search,
  c: toggleChat,
  d: setTheme,
  '?': () => at('keys').showModal(),
  Home: () => choose(run.first),
  End: () => choose(run.n - 1),
};

document.addEventListener('keydown', e => {
  if (e.target.matches('input, textarea')) {
    if (e.key === 'Escape' || e.key === 'Enter') at('scroll').focus();
    return;
  }
  if (e.ctrlKey || e.altKey || e.metaKey || at('keys').open) return;
  if (e.target.matches('button, summary, a, select') && ['Enter', ' '].includes(e.key)) return;
  if (e.target.matches('select') && /^(Arrow|Home|End)/.test(e.key)) return;
  if (e.target.matches('.chat select')) return; // letters pick a name
  const alongLane = { ArrowRight: () => sameLane(1), ArrowLeft: () => sameLane(-1) };
  // Up and down go through the story, unless the focus is on a part that they can scroll.
  const part = e.target.closest('#scroll, #state, #event, #list, .scroller, .menu > div, .what');
  const scrolls = part?.scrollHeight > part?.clientHeight;
  const alongStory = { ArrowDown: keys.n, ArrowUp: keys.N };
  const f = (e.shiftKey && alongLane[e.key]) || (!scrolls && alongStory[e.key]) || keys[e.key];
  if (!f) return;
  e.preventDefault();
  if (playing && e.key !== ' ') play(false);
  f();
});

const buttons = {
  prev: () => step(-1),
  next: () => step(1),
  play: () => play(),
  break: toBreak,
  past: () => setReach('past'),
  future: () => setReach('future'),
  axis: toggleAxis,
  in: keys['+'],
  out: keys['-'],
  fit,
  theme: setTheme,
  help: keys['?'],
};
for (const [id, f] of Object.entries(buttons)) {
  at(id).addEventListener('click', e => {
    if (playing && id !== 'play') play(false);
    f();
    if (e.detail && id !== 'help') at('scroll').focus({ preventScroll: true }); // so that keys work after a click
  });
}
at('break').hidden = run.broke < 0;
if (at('whole')) {
  const root = document.documentElement;
  at('whole').addEventListener('click', () =>
    document.fullscreenElement ? document.exitFullscreen() : root.requestFullscreen(),
  );
  document.addEventListener('fullscreenchange', () =>
    root.classList.toggle('frame', !document.fullscreenElement),
  );
}
at('copy')?.addEventListener('click', async () => {
  try {
    await navigator.clipboard.writeText(at('again').textContent);
    at('copy').dataset.say = 'view.copied';
  } catch {
    getSelection().selectAllChildren(at('again'));
    at('copy').dataset.say = 'view.copy.refused';
  }
  language.apply(at('repeat'));
});

// The menus of nodes and kinds.
function menu(id, names, set, value) {
  const change = k => e => {
    if (e.target.checked) set.delete(value(k));
    else set.add(value(k));
    refilter();
  };
  at(id).append(
    ...names.map((name, k) =>
      element(
        'label',
        {},
        element('input', { type: 'checkbox', checked: true, onchange: change(k) }),
        ' ' + name,
      ),
    ),
  );
}
menu('nodes', run.names, view.hidden, k => k);
menu('kinds', vocabulary.kind || [], view.off, k => vocabulary.kind[k]);

// The text around a frame refers to the nodes' states and to the selected event.
if (at('whole')) for (const id of ['state', 'event']) toggles.set(id, true);

if (!at('whole')) at('theme').before(language.button()); // a frame follows its page
language.apply();
language.onChange(() => {
  refilter();
  choose(view.sel, false);
});

document.documentElement.classList.add('js');
at('app').hidden = false;
refilter();
(() => {
  const wanted = run.addressed(location.hash);
  const i = wanted >= run.first ? wanted : run.select >= 0 ? run.select : story.opening;
  if (run.n) {
    choose(i);
    diagram.show(i, true);
  }
})();
addEventListener('hashchange', () => {
  const wanted = run.addressed(location.hash);
  choose(wanted >= 0 ? wanted : view.sel);
});
document.documentElement.dataset.ready = 'true';
