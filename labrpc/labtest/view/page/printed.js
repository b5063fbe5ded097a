// The lines that the code under test has logged or printed.
(() => {
  /** @type {number[]} */
  const lines = [];
  for (let i = run.first; i < run.n; i++)
    if (run.isShown(i) && run.text(i) === 'printed') lines.push(i);
  /** @type {(i: number) => string} */
  const quote = i => '» ' + run.state(i);
  const inPanel = 200;
  const inStory = 100;

  /** @type {(i: number) => number[]} the lines up to an event's instant, the latest first */
  const latest = i => {
    const end = upTo(lines, run.since(run.at[i] + 1) - 1);
    return lines.slice(Math.max(0, end - inPanel), end).reverse();
  };

  /** @type {(i: number) => HTMLElement} those lines, in a column per lane */
  const panel = i => {
    const shown = latest(i);
    const lanes = [...new Set(shown.map(j => run.lane[j]))].sort((a, b) => a - b);
    const heads = ['latest first', ...lanes.map(lane => run.lanes[lane] ?? 'no server')];
    const rows = shown.map(j =>
      element(
        'tr',
        {},
        element('td', {}, jump(j, seconds(run.at[j]))),
        ...lanes.map(lane =>
          element('td', { class: 'printed' }, lane === run.lane[j] ? String(run.state(j)) : ''),
        ),
      ),
    );
    if (!rows.length) return element('p', {}, say('view.printed.none'));
    const head = element('tr', {}, ...heads.map(text => element('th', {}, text)));
    return element('div', { class: 'wide' }, element('table', {}, head, ...rows));
  };

  lenses.push({
    name: 'Log',
    sees: () => lines.length > 0,
    latest,
    panel,
    story: () =>
      lines
        .filter(i => run.broke < 0 || run.at[i] <= run.at[run.broke])
        .slice(-inStory)
        .map(i => ({ i, weight: 2, text: quote(i) })),
    bars: () =>
      lines
        .filter(i => run.lane[i] >= 0)
        .map(i => ({ lane: run.lane[i], from: i, to: i, label: quote(i), faint: true })),
    legend: () => [[true, '»: printed by the code']],
  });
})();
