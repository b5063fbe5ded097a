// An expression that lists what is wrong with the looks of a page of the site as it is now.
(() => {
  /** @type {string[]} */
  const found = [];
  const root = document.documentElement;
  const playground = document.getElementById('window') !== null;
  /** @type {(selector: string) => HTMLElement[]} */
  const visible = selector =>
    [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(selector))].filter(e =>
      e.checkVisibility({ visibilityProperty: true }),
    );
  /** @type {(a: DOMRect, b: DOMRect) => boolean} a line's box is higher than its letters */
  const overlap = (a, b) =>
    a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 4 && b.top < a.bottom - 4;

  /** @type {{text: string, parent: HTMLElement, boxes: DOMRect[]}[]} */
  const labels = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node; (node = walker.nextNode()); ) {
    const [text, parent] = [node.textContent?.trim(), node.parentElement];
    const holder = parent?.closest('select') ?? parent;
    if (!text || !parent || !holder?.checkVisibility({ visibilityProperty: true })) continue;
    const range = document.createRange();
    range.selectNode(node);
    labels.push({ text, parent, boxes: [...range.getClientRects()] });
  }

  /** @type {(box: DOMRect, e: Element) => DOMRect} the part that is not scrolled out of sight */
  function clipped(box, e) {
    for (let p = /** @type {Element | null} */ (e); p && p !== root; p = p.parentElement) {
      if (getComputedStyle(p).overflow === 'visible') continue;
      const { left, top, right, bottom } = p.getBoundingClientRect();
      const [x, y] = [Math.max(left, box.left), Math.max(top, box.top)];
      box = new DOMRect(x, y, Math.max(0, Math.min(right, box.right) - x),
        Math.max(0, Math.min(bottom, box.bottom) - y));
    }
    return box;
  }

  function layout() {
    if (root.scrollWidth > root.clientWidth) found.push('the page is wider than the window');
    const [frame] = visible('#window');
    if (playground && frame.scrollWidth > frame.clientWidth)
      found.push('the picture is wider than its frame');
    if (visible('#scene').length && frame.scrollHeight > frame.clientHeight)
      found.push(`the scene hides ${frame.scrollHeight - frame.clientHeight} px of the picture`);
    // Bars that stick to the window's edge cover the page by design, and so does a dialog.
    /** @param {Element} e */
    const layer = e => e.closest('#scene, #transport > *, #notice, dialog');
    const parts = [
      ...labels.flatMap(({ text, parent, boxes }) =>
        boxes.map(box => ({ text, e: parent, box: clipped(box, parent) }))),
      ...visible('.node .body').map(e =>
        ({ text: 'the face of ' + e.parentElement?.dataset.node, e,
          box: clipped(e.getBoundingClientRect(), e) })),
    ].filter(({ box }) => box.width && box.height);
    parts.forEach((a, k) => {
      for (const b of parts.slice(k + 1))
        if (overlap(a.box, b.box) && !b.e.contains(a.e) && layer(a.e) === layer(b.e))
          found.push(`“${a.text}” overlaps “${b.text}”`);
    });
    for (const entry of visible('.notebooks .entry'))
      if (!/^"\d+"$/.test(getComputedStyle(entry.parentElement ?? entry, '::before').content))
        found.push('an entry lacks its term');
    for (const bubble of visible('.message:not(.beat) .dot'))
      for (const name of visible('.node .name'))
        if (overlap(bubble.getBoundingClientRect(), name.getBoundingClientRect()))
          found.push(`a message covers “${name.textContent}”`);
  }

  /**
   * The picture, the latest message and the actions are on a phone's first screen. A verdict
   * may push them down, but they must still fit on the screen together. A scene's sentence may
   * cover the place of the message while there is none.
   */
  function phone() {
    const boxes = visible('#window, #caption, #inspector').map(e => e.getBoundingClientRect());
    const [bar] = visible('#run, #scene'); // which sticks to the screen's lower edge
    const top = visible('.outcome').length ? Math.min(...boxes.map(b => b.top)) : -scrollY;
    const silent = visible('[data-guided] #caption:has(#latest > .faint)')[0]?.offsetHeight ?? 0;
    const height = Math.max(...boxes.map(b => b.bottom)) - top + bar.offsetHeight - silent;
    if (boxes.length !== (bar.id === 'run' ? 3 : 2))
      found.push('the picture, the message or the actions are missing');
    if (height > innerHeight) found.push(`picture and actions take ${Math.ceil(height)} px`);
  }

  function wording() {
    for (const e of visible('button, a, input, select, textarea, [role=button]')) {
      const named = e.ariaLabel || /** @type {HTMLInputElement} */ (e).labels?.length;
      if (!named && !(e.matches('button, a') && e.textContent?.trim()))
        found.push('without a label: ' + e.outerHTML);
    }
    const unsaid = /\b(play|view|chat)\.[a-z][\w.-]+|\{[a-z]+\}|undefined|NaN|\[object/;
    const jargon = /\b[a-z]\w*\/(\d|you|worker|coordinator)|pre-candidate|预候选人/;
    const english = /\b[A-Za-z']{2,},? [a-z']+,? [A-Za-z']{2,}\b/;
    for (const { text, parent } of labels) {
      if (unsaid.test(text)) found.push('unsaid: ' + text);
      if (jargon.test(text) && !parent.closest('#expert, details[open]'))
        found.push('for experts: ' + text);
      if (root.lang !== 'en' && english.test(text) && !parent.closest('pre, textarea'))
        found.push('in English: ' + text);
    }
  }

  layout();
  wording();
  if (playground && innerWidth <= 430) phone();
  return [...new Set(found)];
})()
