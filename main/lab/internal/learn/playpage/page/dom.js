// Helpers for elements and texts.

const h = element;

/**
 * Creates an SVG element.
 * @template {keyof SVGElementTagNameMap} Name
 * @param {Name} name
 * @param {Attributes} [attributes]
 * @param {...(Child | Child[])} children
 */
const svg = (name, attributes = {}, ...children) =>
  furnish(document.createElementNS('http://www.w3.org/2000/svg', name), attributes, children);

/** @type {(label: string, onclick: () => unknown, more?: Attributes) => HTMLButtonElement} */
const button = (label, onclick, more = {}) =>
  h('button', { type: 'button', onclick, ...more }, label);

/** @param {string} id of an element of index.html */
const byId = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} id of an input element of index.html */
const inputById = id => /** @type {HTMLInputElement} */ (byId(id));

/** @type {(e: Element, attributes: Record<string, unknown>) => void} sets those that differ */
function update(e, attributes) {
  for (const [name, value] of Object.entries(attributes))
    if (e.getAttribute(name) !== String(value)) e.setAttribute(name, String(value));
}

/** @type {(e: Element, text: string) => void} */
function write(e, text) {
  if (e.textContent !== text) e.textContent = text;
}

/** @type {(phrase?: Partial<Phrase>) => string} */
const phrase = p => (p?.key ? say(p.key, p.args) : '');

/** @type {(ns: number) => string} */
const inSeconds = ns => (ns / 1e9).toFixed(3);

/** @type {(key: string) => string[]} the keys key1, key2 and so on that have a text */
function numbered(key) {
  const keys = [];
  while (language.has(key + (keys.length + 1))) keys.push(key + (keys.length + 1));
  return keys;
}

/** Returns a function that reports whether its arguments differ from those of the call before. */
function watcher() {
  /** @type {unknown[] | undefined} */
  let before;
  return (/** @type {unknown[]} */ ...now) => {
    const differs = now.some((part, k) => !before || part !== before[k]);
    before = now;
    return differs;
  };
}

const calm = matchMedia('(prefers-reduced-motion: reduce)');

/**
 * Replaces an element's children, if they differ. The focus, what is scrolled, and details with a
 * data-key that are open stay so.
 */
const refill = (() => {
  const focusable = 'button, summary, a[href], input, select, textarea, [tabindex]';
  /** @type {WeakMap<Element, string>} */
  const filled = new WeakMap();
  // A click is lost if its element is replaced between the press and the release.
  /** @type {Element | null} */
  let pressed = null;
  /** @type {Map<Element, Child[]>} */
  const postponed = new Map();
  addEventListener('pointerdown', e => (pressed = e.target instanceof Element ? e.target : null));
  addEventListener('click', () => (pressed = null), { capture: true });
  for (const release of ['pointerup', 'pointercancel'])
    addEventListener(release, () =>
      setTimeout(() => {
        pressed = null;
        for (const [host, children] of postponed) refill(host, ...children);
      }),
    );

  /** @type {(e: Element) => string} */
  const keyOf = e => e.closest('[data-key]')?.getAttribute('data-key') + ' ' + e.className;

  /** @type {(host: Element, ...children: Child[]) => void} */
  function refill(host, ...children) {
    if (host.contains(pressed)) return void postponed.set(host, children);
    postponed.delete(host);
    const fresh = h('div', {}, children);
    const markup = fresh.innerHTML;
    if (filled.get(host) === markup) return;
    filled.set(host, markup);

    /** @type {(selector: string) => HTMLElement[]} */
    const all = selector => [...host.querySelectorAll(selector)].map(e => /** @type {any} */ (e));
    const focused = all(focusable).findIndex(e => e === document.activeElement);
    const focusKey = focused < 0 ? '' : keyOf(all(focusable)[focused]);
    const open = new Set(all('details[data-key][open]').map(keyOf));
    const scrolled = all('div, ol').map(e => [e.scrollLeft, e.scrollTop]);

    host.replaceChildren(...fresh.childNodes);

    for (const e of all('details[data-key]')) if (open.has(keyOf(e))) e.setAttribute('open', '');
    all('div, ol').forEach((e, k) => {
      if (scrolled[k]?.some(Boolean)) e.scrollTo(scrolled[k][0], scrolled[k][1]);
    });
    if (focused < 0) return;
    const candidates = all(focusable);
    const same = [candidates[focused], ...candidates].find(e => e && keyOf(e) === focusKey);
    const next = same ?? candidates[focused] ?? candidates.at(-1) ?? host.closest('[tabindex]');
    if (next instanceof HTMLElement) next.focus({ preventScroll: true });
  }
  return refill;
})();
