// Two views that every lab has: the messages in flight, and the user's actions.

/** @param {Message} m Returns its method without the service. */
function nameOfMessage(m) {
  const method = m.method.slice(m.method.lastIndexOf('.') + 1);
  return m.reply ? say('play.page.reply', { method }) : method;
}

const lists = (() => {
  const mostRows = 100;
  /** @type {(...cells: Child[]) => HTMLElement[]} */
  const cells = (...all) => all.map(c => h('td', {}, c));

  function messages() {
    const { messages, now } = session.frame;
    if (!messages.length) return h('p', {}, say('play.page.flight.none'));
    const rows = messages.slice(0, mostRows).map(m => {
      const choose = () => {
        session.selectMessage(m.id);
        inspector.focus();
      };
      const chosen = String(m.id === session.message?.id);
      return h(
        'tr',
        { 'data-key': m.id },
        cells(
          button(nameOfMessage(m), choose, { 'data-message': m.id, 'aria-pressed': chosen }),
          `${m.from} → ${m.to}`,
          m.held ? say('play.page.held') : ((m.due - now) / 1e6).toFixed(1) + ' ms',
        ),
      );
    });
    const heads = ['message', 'way', 'due'].map(name => say('play.page.flight.' + name));
    return tableOf(heads, rows);
  }

  /** @param {Action} a */
  function describe(a) {
    const control = session.lab.controls.find(c => c.op === a.op);
    const values = Object.values(a.arg ?? {}).map(v => String(v).slice(0, 40));
    const parts = [say(control?.label ?? a.op), a.node, a.message, ...values];
    return parts.filter(Boolean).join(' · ');
  }

  function actions() {
    const { actions, done } = session.frame;
    if (!actions.length) return h('p', {}, say('play.page.actions.none'));
    const first = Math.max(0, Math.min(done - mostRows / 2, actions.length - mostRows));
    const rows = actions.slice(first, first + mostRows).map((a, k) => {
      const past = first + k < done;
      const go = past
        ? button(say('play.page.actions.undo'), () => session.undo(a.at))
        : button(say('play.page.actions.go'), () => session.seek(a.at));
      const attributes = { 'data-key': first + k, class: past ? null : 'faint' };
      return h('tr', attributes, cells(inSeconds(a.at), describe(a), go));
    });
    const heads = [say('play.page.seconds'), say('play.page.actions.what'), ''];
    return tableOf(heads, rows);
  }

  return { messages, actions };
})();
