// Elements from descriptions, in which text stays text, and the browser's storage.

/** @typedef {Record<string, any>} Attributes those that begin with "on" are listeners */
/** @typedef {Node | string | null | undefined} Child */

/**
 * Gives an element attributes and children.
 * @template {Element} E
 * @param {E} e
 * @param {Attributes} attributes
 * @param {(Child | Child[])[]} children
 */
function furnish(e, attributes, children) {
  for (const [k, v] of Object.entries(attributes)) {
    if (k.startsWith('on')) e.addEventListener(k.slice(2), v);
    else if (v === true) e.setAttribute(k, '');
    else if (v !== false && v !== null && v !== undefined) e.setAttribute(k, v);
  }
  for (const c of children.flat()) if (c !== null && c !== undefined && c !== '') e.append(c);
  return e;
}

/**
 * Creates an HTML element.
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Attributes} [attributes]
 * @param {...any} children nodes, texts and lists of them
 */
function element(name, attributes = {}, ...children) {
  return furnish(document.createElement(name), attributes, children);
}

/** Things that the browser remembers, if it is allowed to. */
const remembered = {
  /** @param {string} key */
  get(key) {
    try {
      return localStorage.getItem('lab.' + key);
    } catch {
      return null;
    }
  },
  /** @type {(key: string, value: string) => void} */
  set(key, value) {
    try {
      localStorage.setItem('lab.' + key, value);
    } catch {
      // It is forgotten with the page.
    }
  },
};
