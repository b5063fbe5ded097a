// The filter: words and conditions such as node:raft/0, all of which must hold.

// compile turns a filter into a predicate, or returns null if it is malformed.
function compile(text) {
  const tests = [];
  for (const word of text.trim().split(/\s+/).filter(Boolean)) {
    const [, name, value] = /^(\w+):(.+)$/.exec(word) || [];
    const v = (value || '').toLowerCase();
    switch (name) {
      case 'node':
        tests.push(i =>
          [run.lane[i], run.peer[i]].some(
            l => l >= 0 && `${run.lanes[l]} ${run.names[l]}`.toLowerCase().includes(v),
          ),
        );
        break;
      case 'kind':
        tests.push(i => v.split(',').some(k => run.kind(i).startsWith(k)));
        break;
      case 'method':
        tests.push(i => run.method(i).toLowerCase().includes(v));
        break;
      case 'term':
        if (!/^\d+$/.test(v)) return null;
        tests.push(i => run.term(i) === Number(v));
        break;
      case 'key':
        tests.push(i => hasKey(run.state(i), value) || hasKey(run.content(i), value));
        break;
      default:
        tests.push(i =>
          `${what(i)} ${run.kind(i)} ${brief(run.content(i), 1e4)} ${brief(run.state(i), 1e4)}`
            .toLowerCase()
            .includes(word.toLowerCase()),
        );
    }
  }
  return tests.length ? i => tests.every(t => t(i)) : () => true;
}

// hasKey reports whether a value contains this Key. The operation in a log entry may be text.
function hasKey(v, key) {
  if (v === null || typeof v !== 'object') return false;
  if (String(v.Key) === key || (typeof v.Op === 'string' && v.Op.includes(key))) return true;
  return Object.values(v).some(x => typeof x === 'object' && hasKey(x, key));
}

// vocabulary holds the values that occur in this run, per condition, the most frequent first.
const vocabulary = (() => {
  const seen = {
    node: new Map(),
    kind: new Map(),
    method: new Map(),
    term: new Map(),
    key: new Map(),
  };
  const count = (name, value) => {
    if (value !== null && value !== undefined && value !== '')
      seen[name].set(value, (seen[name].get(value) || 0) + 1);
  };
  for (let i = run.first; i < run.n; i++) {
    if (run.lane[i] >= 0) count('node', run.names[run.lane[i]]);
    count('kind', run.kind(i));
    count('method', run.method(i));
    count('term', run.term(i));
    const s = run.state(i);
    if (s && typeof s === 'object' && typeof s.Key === 'string' && /^\S+$/.test(s.Key))
      count('key', s.Key);
  }
  const words = {};
  for (const [name, values] of Object.entries(seen)) {
    const sorted = [...values].sort((a, b) => b[1] - a[1]).map(([value]) => value);
    if (sorted.length) words[name] = sorted;
  }
  return words;
})();

// suggest offers conditions that match something.
function suggest(text) {
  const typed = text
    .trim()
    .split(/\s+/)
    .map(w => w.split(':')[0]);
  const names = Object.keys(vocabulary).sort((a, b) => typed.includes(b) - typed.includes(a));
  const words = names.flatMap(name =>
    vocabulary[name].slice(0, typed.includes(name) ? 8 : 2).map(value => `${name}:${value}`),
  );
  return words.slice(0, 14).map(word =>
    element(
      'button',
      {
        type: 'button',
        onclick: () => {
          at('filter').value = word;
          refilter();
        },
      },
      word,
    ),
  );
}

function refilter() {
  const text = at('filter').value,
    test = compile(text);
  const shows = i =>
    !view.off.has(run.kind(i)) && (run.lane[i] < 0 || !view.hidden.has(run.lane[i]));
  let mask = null,
    n = 0;
  if (text.trim() && test) {
    mask = new Uint8Array(run.n);
    for (let i = run.first; i < run.n; i++)
      if (test(i)) {
        mask[i] = 1;
        if (shows(i)) n++;
      }
  }
  view.passes = i => shows(i) && (!mask || !!mask[i]);
  view.dims = i =>
    (view.mask ? !view.mask[i] : false) || (mask ? !mask[i] : false) || view.off.has(run.kind(i));
  at('matches').textContent = mask ? say('view.matches', { n: n.toLocaleString('en') }) : '';
  const nothing = !test || (mask && !n);
  at('filter').classList.toggle('wrong', !!nothing);
  at('suggestions').hidden = !nothing;
  if (nothing)
    at('suggestions').replaceChildren(
      (test ? say('view.no-match') : say('view.bad-term')) + ' ',
      ...suggest(text),
    );
  diagram.layout();
  diagram.draw();
  listPanel(view.sel);
}

const at = id => document.getElementById(id);
at('filter').placeholder = ['node', 'method', 'kind', 'term', 'key']
  .filter(name => vocabulary[name])
  .map(name => `${name}:${vocabulary[name][0]}`)
  .concat('…')
  .join(' ');
let typing = 0;
at('filter').addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(refilter, 150);
});
