// Messages to the user: refusals, failures of the engine, and confirmations.

/**
 * @typedef {object} Notice
 * @property {Phrase} text
 * @property {boolean} [brief] whether it answers an input, and so ends by itself
 * @property {string} [details] such as the output of a panic
 * @property {{label: string, run: () => unknown}} [remedy] label is a key
 */

const notice = (() => {
  const readingTime = 8000; // real ms
  let timer = 0;
  /** @type {Notice | undefined} */
  let current;

  /** @type {(p: Phrase) => Phrase} calls the field that a refusal names by its label */
  function labelled(p) {
    const control = session.lab.controls?.find(c => c.op === p.args?.op);
    const field = control?.fields?.find(f => f.name === p.args?.field);
    return field ? { ...p, args: { ...p.args, field: say(field.label) } } : p;
  }

  function draw() {
    const { text, details, remedy } = current ?? {};
    const parts = [
      h('p', {}, cast.tell(phrase(text && labelled(text)))),
      remedy && button(say(remedy.label), remedy.run, { id: 'remedy' }),
      button('×', clear, { id: 'dismiss', 'aria-label': say('play.page.close') }),
      details ? h('pre', { tabindex: 0 }, details) : '',
    ];
    byId('notice').replaceChildren(current ? h('div', {}, parts) : '');
  }

  /** @param {Notice} next */
  function show(next) {
    current = next;
    clearTimeout(timer);
    if (next.brief) timer = setTimeout(clear, readingTime);
    draw();
  }

  function clear() {
    if (!current) return;
    if (byId('notice').contains(document.activeElement)) byId('run').focus();
    current = undefined;
    draw();
  }

  language.onChange(draw);
  return { show, clear, current: () => current };
})();
