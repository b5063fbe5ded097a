// Any other lab: the last report of each node.
lenses.push(
  (() => {
    const lanes = lenses.some(l => l.sees() && l.panel)
      ? null
      : statesOf((_, i) => !run.isShown(i) || run.text(i) !== 'fields');
    return {
      name: 'Nodes',
      sees: () => lanes !== null,
      panel: i =>
        element(
          'div',
          {},
          lanes.map((reports, lane) => {
            const k = upTo(reports, i);
            if (!k) return '';
            const last = reports[k - 1];
            return [element('h3', {}, run.lanes[lane], ' ', jump(last)), tree(run.state(last))];
          }),
        ),
    };
  })(),
);
