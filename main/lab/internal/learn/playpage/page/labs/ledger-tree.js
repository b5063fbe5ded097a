// The ledger's chains as one tree, with who follows which branch, and what the shops make of it.

/**
 * @typedef {object} TreeBlock
 * @property {number} height
 * @property {string} miner
 * @property {LedgerPayment[]} [payments]
 * @property {string} prev
 * @property {string} hash
 * @property {boolean} [private] only the user's copy has it
 */

const mountTree = (() => {
  /** @typedef {(hash: string) => TreeBlock[]} Ancestry a block, its parent, and so on */

  /**
   * Chooses the heights to draw. Where not all fit, tips, forks and payments come first.
   * @param {TreeBlock[]} tree
   * @param {LedgerTip[]} tips
   * @param {Ancestry} line
   * @param {number} room
   */
  function heightsOf(tree, tips, line, room) {
    /** @type {(heights: number[]) => number[]} */
    const latest = heights => heights.sort((a, b) => b - a);
    const all = latest(tree.map(b => b.height));
    const lines = tips.map(tip => new Set(line(tip.hash)));
    const forks = lines.flatMap(a => lines.flatMap(b => {
      const last = [...a].find(block => b.has(block));
      const parts = last && [a, b].every(each => [...each][0] !== last);
      return parts ? [last.height + 1, last.height] : [];
    }));
    const recent = tree.filter(b => b.height > all[0] - 3 * room);
    const paid = latest(recent.filter(b => b.payments).map(b => b.height));
    const twins = recent.filter(a => recent.some(b => a !== b && a.prev === b.prev));
    const wanted = [...latest(tips.map(t => t.height)), ...latest(forks), ...paid,
      ...latest(twins.map(b => b.height)).flatMap(height => [height, height - 1]),
      ...paid.flatMap(height => [height + 1, height - 1]), ...all];
    const chosen = [...new Set(wanted)].filter(height => all.includes(height)).slice(0, room);
    return latest(chosen).reverse();
  }

  /**
   * Gives each block a column and a lane. A block's first child stays in its lane, so that no
   * branch moves when another one wins.
   * @param {TreeBlock[]} tree
   * @param {number[]} heights
   * @param {Ancestry} line
   */
  function arrange(tree, heights, line) {
    /** @typedef {{from: number, to: number, lane: number}} Branch its columns and its lane */
    /** @type {Map<TreeBlock | undefined, {column: number, branch: Branch, parent?: TreeBlock}>} */
    const places = new Map();
    /** @type {Branch[]} */
    const branches = [];
    for (const b of tree) {
      const column = heights.indexOf(b.height);
      if (column < 0) continue;
      const parent = line(b.prev).find(before => places.has(before));
      let branch = places.get(parent)?.branch;
      if (branch?.to === column - 1) branch.to = column;
      else branches.push((branch = { from: column, to: column, lane: 0 }));
      places.set(b, { column, branch, parent });
    }
    branches.forEach((a, k) => {
      const beside = branches.slice(0, k).filter(b => b.from <= a.to + 1 && a.from <= b.to + 1);
      while (beside.some(b => b.lane === a.lane)) a.lane++;
    });
    return places;
  }

  /** @type {(state: LedgerState, room: number) => HTMLElement} */
  function drawTree({ tree, nodes, heard, yours }, room) {
    const byHash = new Map(tree.map(b => [b.hash, b]));
    /** @type {Ancestry} */
    function line(hash) {
      const blocks = [];
      for (let b = byHash.get(hash); b; b = byHash.get(b.prev)) blocks.push(b);
      return blocks;
    }
    const miners = [...nodes, heard];
    const tips = byHash.get(yours.hash)?.private ? [...miners, yours] : miners;
    const most = Math.max(...miners.map(tip => tip.work));
    const best = new Set(miners.filter(tip => tip.work === most).flatMap(tip => line(tip.hash)));
    const followed = new Set(tips.flatMap(tip => line(tip.hash)));
    /** @type {(b: TreeBlock) => string} */
    const stateOf = b =>
      b.private ? 'private' : best.has(b) ? 'best' : followed.has(b) ? 'rival' : 'lost';

    const heights = heightsOf(tree, tips, line, room);
    const places = arrange(tree, heights, line);
    const cells = [...places].flatMap(([b, { column, branch, parent }]) => {
      if (!b) return [];
      const state = stateOf(b);
      const from = places.get(parent)?.branch.lane ?? branch.lane;
      const [upper, lower] = [Math.min(from, branch.lane), Math.max(from, branch.lane)];
      const skipped = parent ? b.height - parent.height - 1 : 0;
      const turn = from === branch.lane ? 'level' : from < branch.lane ? 'down' : 'up';
      const rows = `${upper + 1}/${Math.max(lower, upper + 1) + 1}`;
      const joint = h('i', { class: `joint ${turn} ${state} ${skipped ? 'skips' : ''}`,
        style: `grid-column:${2 * column + 1};grid-row:${rows}` });
      const here = tips.filter(tip => tip.hash === b.hash);
      const names = here.map(tip => cast.name(tip.name)).join(', ');
      const flag = here.length > 0 && h('div', { class: 'flag' },
        h('span', { class: 'faces', role: 'img', 'aria-label': names, title: names },
          here.map(tip => cast.face(tip.name))),
        h('b', {}, say('play.ledger.work', here[0])));
      const own = b.private || b.miner === heard.name;
      const tile = h('div', { class: 'tile ' + state, title: say('play.ledger.sign.' + state) },
        h('b', { 'data-hash': here.length ? b.hash : null }, String(b.height)),
        h('small', {}, own ? say('play.ledger.you') : cast.name(b.miner)),
        ledger.payments(b));
      const style = `grid-column:${2 * column + 2};grid-row:${branch.lane + 1}`;
      return [joint, h('div', { class: 'place', style }, tile, flag || '')];
    });
    const states = new Set([...places.keys()].map(b => b && stateOf(b)));
    const gaps = Array.from({ length: room }, (_, k) => heights[k] > heights[k - 1] + 1);
    if (gaps.includes(true)) states.add('skips');
    const columns = gaps.map(gap => `var(${gap ? '--skip' : '--joint'}) minmax(0, 1fr)`).join(' ');
    const signs = ['best', 'rival', 'lost', 'private', 'skips'].filter(s => states.has(s));
    const samples = signs.length > 1
      ? Object.fromEntries(signs.map(name => [name, name === 'skips' ? name : 'tile ' + name]))
      : { follows: h('span', { class: 'faces' }, cast.face(nodes[0].name)) };
    return h('div', {}, legend(samples),
      h('div', { class: 'branches', style: 'grid-template-columns:' + columns }, cells));
  }

  /** @type {(row: Cell[]) => HTMLElement} a row of the engine's table of payments */
  function receipt([coin, , state, goods]) {
    const rule = state.args?.rule ?? '';
    const refusal = /conflict|spent/.test(rule) ? 'play.ledger.spent' : 'play.ledger.refused';
    const verdict = h('b', {}, rule ? say(refusal) : phrase(state));
    return h('li', { class: state.tone || null, title: rule || null },
      ledger.coin(coin.text ?? ''), h('span', {}, verdict, h('span', {}, phrase(goods))));
  }

  /** @type {(payments: Panel) => HTMLElement[]} each shop, with the payments that it has got */
  const drawShops = ({ rows = [] }) =>
    session.frame.nodes.filter(n => n.role?.includes('.shop.')).map(({ id, role }) => {
      const own = rows.filter(([, shop]) => shop.key === role);
      return h('section', {},
        h('h3', {}, told('play.ledger.shop', { node: id, shop: phrase({ key: role }) })),
        own.length ? h('ul', {}, own.map(receipt)) : h('p', {}, say('play.ledger.shop.rule')));
    });

  /** @type {(state: LedgerState) => HTMLElement[]} says who has refused the copy, and why */
  function drawRebukes({ nodes, blocks, yours }) {
    /** @type {(key: string, who: LedgerTip[], values: object) => HTMLElement} */
    function rebuke(key, who, values) {
      const names = new Intl.ListFormat(language.current())
        .format(who.map(n => cast.name(n.name)));
      const text = say('play.ledger.' + key, { names, ...values });
      return h('p', { class: 'bad rebuke ' + key }, text);
    }
    /** @type {(key: string, rule: string) => string} */
    const why = (key, rule) =>
      say(language.has(key + rule) ? key + rule : 'play.ledger.rule', { rule });
    /** @type {(among: LedgerTip[], field: 'ban' | 'work') => LedgerTip[][]} those that agree */
    const groups = (among, field) =>
      [...new Set(among.map(n => n[field]))].map(value => among.filter(n => n[field] === value));

    const bans = groups(nodes.filter(n => n.ban), 'ban').map(who =>
      rebuke('banned', who, { why: why('play.ledger.ban.', who[0].ban) }));
    if (bans.length || !ledger.published()) return bans;
    const invalid = blocks.find(b => b.rule);
    if (invalid) {
      const height = yours.height + 1; // which may be older than the blocks that the page has
      const reason = invalid.height === height ? why('play.ledger.why.', invalid.rule) : '';
      return [rebuke('ignored', [], { height, why: reason })];
    }
    return groups(nodes.filter(n => n.declines), 'work').map(who =>
      rebuke('lighter', who, { height: yours.height, yours: yours.work, theirs: who[0].work }));
  }

  /** @type {(host: HTMLElement) => () => void} */
  return host => {
    const [chains, shops] = [h('div'), h('div', { class: 'receipts' })];
    host.append(chains, shops);
    let drawn = '';
    return () => {
      const [state, [payments = {}]] = [ledger.state(), session.frame.panels];
      const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
      const room = Math.max(5, Math.floor(host.clientWidth / (5.2 * rem)));
      const { tree, nodes, heard, yours } = state;
      const { done } = session.frame;
      const plan = JSON.stringify([tree.length, nodes, heard, yours, payments.rows, room, done]);
      if (drawn === (drawn = plan)) return;
      refill(chains, drawTree(state, room), ...drawRebukes(state));
      refill(shops, ...drawShops(payments));
    };
  };
})();
