// Shortcuts, and double-clicks. Every control can also be reached with Tab.

(() => {
  function nextNode() {
    const { nodes } = session.frame;
    session.select(nodes[(nodes.findIndex(n => n.id === session.selected) + 1) % nodes.length].id);
    inspector.focus();
  }

  function nextMessage() {
    const { messages } = session.frame;
    const k = messages.findIndex(m => m.id === session.message?.id);
    if (!messages.length) return;
    session.select(messages[(k + 1) % messages.length]);
    inspector.focus();
  }

  /** @type {Record<string, () => unknown>} */
  const shortcuts = {
    k: transport.toggle,
    ' ': transport.toggle,
    j: transport.back,
    l: session.step,
    '+': () => transport.shiftSpeed(1),
    '=': () => transport.shiftSpeed(1),
    '-': () => transport.shiftSpeed(-1),
    n: nextNode,
    m: nextMessage,
    u: transport.undo,
    '?': () => byId('help').click(),
  };

  /** @type {Record<string, () => unknown>} in a scene; a presenter's remote has Page keys */
  const guided = {
    ArrowRight: scene.press,
    PageDown: scene.press,
    ArrowLeft: scene.back,
    PageUp: scene.back,
    k: () => scene.isUnderway() && transport.toggle(),
    '?': shortcuts['?'],
  };

  document.addEventListener('keydown', e => {
    if (!session.opened || session.opening) return;
    if (e.defaultPrevented || e.ctrlKey || e.altKey || e.metaKey) return;
    const typing = 'input:not([type=range], [type=checkbox]), textarea, select, dialog';
    if (e.target instanceof Element && e.target.closest(typing)) return;
    if (e.key === ' ' && e.target !== document.body) return;
    const keys = scene.current() ? guided : shortcuts;
    if (!Object.hasOwn(keys, e.key)) return;
    e.preventDefault();
    keys[e.key]();
  });

  // A click may move the controls. The rest of a double-click must not press another one.
  /** @type {{control?: Element | null, label?: string}} what the first click has pressed */
  let first = {};
  /** @param {MouseEvent} e */
  function guard(e) {
    const control = e.target instanceof Element ? e.target.closest('button, a') : null;
    const label = control?.textContent;
    if (e.detail === 1) first = { control, label };
    if (e.detail < 2 || !control || control === first.control || label === first.label) return;
    e.preventDefault();
    e.stopImmediatePropagation();
  }
  addEventListener('click', guard, { capture: true });
})();
