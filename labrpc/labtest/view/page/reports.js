// Any other lab: the last report of each node.
lenses.push(
  (() => {
    // A report without contents leaves the node's last state in place.
    const isState = (s, i) =>
      Object.keys(s).length > 0 && !(run.isShown(i) && run.text(i) === 'fields');
    const lanes = lenses.some(l => l.sees() && l.panel) ? null : statesOf(isState);
    return {
      name: 'Nodes',
      sees: () => lanes !== null,
      panel: i =>
        element(
          'div',
          {},
          lanes.flatMap((reports, lane) => {
            const k = upTo(reports, i);
            if (!k) return '';
            const last = reports[k - 1];
            return [element('h3', {}, run.lanes[lane], ' ', jump(last)), tree(run.state(last))];
          }),
        ),
    };
  })(),
);
