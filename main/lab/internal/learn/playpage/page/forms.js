// A form for each control that a lab describes.

const forms = (() => {
  const oneColumn = matchMedia('(max-width: 68rem)'); // as in page.css
  /** @type {Map<string, Value>} what the user has entered, which outlives a form */
  const drafts = new Map();

  /**
   * Returns the element for a field, and a function that reads it.
   * @param {Field} field
   * @param {Value | undefined} value
   * @param {string[]} nodes to choose from
   * @returns {[HTMLElement, () => Value]}
   */
  function inputFor({ name, kind, min, max, options = [] }, value, nodes) {
    if (kind === 'nodes') {
      const checked = Array.isArray(value) ? value : [];
      const boxes = nodes.map(n =>
        h('input', { type: 'checkbox', name, value: n, checked: checked.includes(n) }),
      );
      const labels = boxes.map(box => h('label', { class: 'chip' }, box, cast.name(box.value)));
      const read = () => boxes.filter(box => box.checked).map(box => box.value);
      return [h('span', { class: 'chips' }, labels), read];
    }
    if (kind === 'choice' || kind === 'node') {
      const all =
        kind === 'node'
          ? nodes.map(n => [n, cast.name(n)])
          : options.map(o => [o.value, told(o.label)]);
      const items = all.map(([v, text]) => h('option', { value: v, selected: v === value }, text));
      const select = h('select', { name }, items);
      return [select, () => select.value];
    }
    if (kind === 'int') {
      const range = max ? { min: min ?? 0, max } : {};
      const input = h('input', { type: 'number', name, value, required: true, ...range });
      return [input, () => input.valueAsNumber];
    }
    const text =
      kind === 'longtext'
        ? h('textarea', { name, rows: 4, spellcheck: 'false' })
        : h('input', { name, autocomplete: 'off', spellcheck: 'false' });
    text.value = String(value ?? '');
    return [text, () => text.value];
  }

  /**
   * @param {Control} control
   * @param {{node?: string, message?: string}} subject what it applies to
   * @param {{arg?: Action['arg'], edit: string[]}} [preset] of a scene, which fixes other fields
   */
  function make(control, subject, preset) {
    // A fault may involve anybody, but a lab's own controls are between its servers.
    const nodes = session.frame.nodes
      .filter(n => n.id !== subject.node && !(n.client && isRequest(control)))
      .map(n => n.id);
    const open = (control.fields ?? []).filter(f => preset?.edit.includes(f.name) ?? true);
    const fields = open.map(field => {
      const key = [session.lab.id, control.op, field.name].join();
      const translated = field.label + '.default';
      const usual = language.has(translated) ? say(translated) : field.default;
      const value = preset ? preset.arg?.[field.name] : drafts.get(key);
      const [input, read] = inputFor(field, value ?? usual, nodes);
      input.addEventListener('input', () => drafts.set(key, read()));
      const label = say(field.label);
      const box =
        field.kind === 'nodes'
          ? h('fieldset', {}, h('legend', {}, label), input)
          : h('label', { class: field.kind }, h('span', {}, label), input);
      return { name: field.name, box, read };
    });

    /** @param {Event} e */
    async function onsubmit(e) {
      e.preventDefault();
      const arg = { ...preset?.arg, ...Object.fromEntries(fields.map(f => [f.name, f.read()])) };
      const action = { op: control.op, ...subject, ...(Object.keys(arg).length > 0 && { arg }) };
      if (!(await session.act(action)) || preset) return;
      // The next write has another number, so that the entries can be told apart.
      const written = form.querySelector('input[type=number][name=value]');
      if (written instanceof HTMLInputElement) {
        written.stepUp();
        written.dispatchEvent(new Event('input'));
      }
      // On a phone, the forms for the whole system are below the picture that shows their effect.
      if (control.on === 'world' && oneColumn.matches)
        byId('theater').scrollIntoView({ block: 'nearest' });
    }
    const send = h('button', { class: preset && 'primary' }, say(control.label));
    const boxes = fields.map(f => f.box);
    const form = h(
      'form',
      { 'data-op': control.op, class: fields.length ? 'fields' : null, onsubmit },
      // A short form reads as a sentence: "Cut a link to Ben".
      control.on === 'world' || preset ? [...boxes, send] : [send, ...boxes],
    );
    return form;
  }

  /** @type {WeakMap<Element, string>} */
  const made = new WeakMap();

  /**
   * Keeps an element filled with the forms of controls.
   * @param {HTMLElement} host
   * @param {Control[]} controls
   * @param {{node?: string, message?: string}} subject
   * @param {string[]} [can] those that apply now; the others are hidden
   * @param {string[]} [dimmed] those that are shown all the same; the engine says why it refuses
   */
  function show(host, controls, subject, can, dimmed = []) {
    const { lab, setup, frame } = session;
    const nodes = frame.nodes.map(n => n.id);
    const plan = JSON.stringify([lab.id, setup.id, language.current(), subject, nodes]);
    const focused = host.querySelector(':focus');
    const [op, name] = [focused?.closest('form')?.dataset.op, focused?.getAttribute('name')];
    if (made.get(host) !== plan) host.replaceChildren(...controls.map(c => make(c, subject)));
    made.set(host, plan);
    const all = [...host.querySelectorAll('form')];
    for (const form of all) {
      const applies = can?.includes(form.dataset.op ?? '') ?? true;
      form.hidden = !applies && !dimmed.includes(form.dataset.op ?? '');
      for (const send of form.querySelectorAll('button'))
        update(send, { 'aria-disabled': !applies });
    }
    if (!focused || focused.checkVisibility()) return;

    // The focus stays on the control, or passes to the next, as from "crash" to "restart".
    const from = all.findIndex(form => form.dataset.op === op);
    const next = [...all.slice(Math.max(from, 0)), ...all.toReversed()].find(f => !f.hidden);
    const field = from >= 0 && name ? next?.querySelector(`[name="${CSS.escape(name)}"]`) : null;
    const target = field ?? next?.querySelector('button');
    if (target instanceof HTMLElement) target.focus({ preventScroll: true });
  }

  return { make, show };
})();
