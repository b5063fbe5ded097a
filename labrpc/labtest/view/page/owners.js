// Owners: the group of each shard, as the messages of a store that reports nothing show it. A
// state is a configuration with its Num, or says which groups hold shards and which are Frozen.
(() => {
  const states = [...Array(run.n).keys()]
    .filter(i => run.isShown(i) && run.text(i) === 'owners' && run.state(i)?.Owners);
  const mostConfigurations = 4;

  /** @type {(s: {Num?: number, Owners: number[], Frozen?: boolean[]}) => HTMLElement} */
  const row = ({ Num, Owners, Frozen }) => element('tr', {},
    element('th', {}, Num ? `${caption('config')} ${Num}` : say('view.owners.held')),
    ...Owners.map((gid, k) => element('td', { style: `background:${hue(gid, 0.2)}` },
      (gid ? 'g' + gid : '–') + (Frozen?.[k] ? '*' : ''))));

  /** @type {(i: number) => HTMLElement} */
  function panel(i) {
    const known = states.slice(0, upTo(states, i)).map(j => run.state(j));
    if (!known.length) return element('p', {}, say('view.shards.none'));
    return element('div', { class: 'wide' }, element('table', {},
      element('tr', {}, ...['shard', ...known[0].Owners.keys()].map(heading)),
      ...known.slice(known[0].Num ? -mostConfigurations : -1).map(row)));
  }

  lenses.push({ name: 'Owners', sees: () => states.length > 0, panel });
})();
