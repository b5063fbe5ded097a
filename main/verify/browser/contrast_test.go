package browser

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// legible requires a contrast of at least 4.5:1 (WCAG 2, level AA) between every text on the page
// and what is behind it, in both themes, and no dot on a text of the diagram.
func legible(t *testing.T, tab context.Context) {
	t.Helper()
	drawn(t, tab)
	require.Empty(t, eval[[]string](t, tab, coveredTexts))
	for range 2 {
		drawn(t, tab)
		require.Empty(t, eval[[]string](t, tab, faintTexts))
		run(t, tab, "setTheme()")
	}
}

// coveredTexts returns the texts of the diagram that a dot is painted on afterwards.
const coveredTexts = `(() => {
  const pen = CanvasRenderingContext2D.prototype, { fillText, arc } = pen, texts = [], found = [];
  let dots = 0;
  pen.fillText = function (text, x, y, ...rest) {
    if (text) texts.push({ text, canvas: this.canvas, x, y, end: x + this.measureText(text).width });
    return fillText.call(this, text, x, y, ...rest);
  };
  pen.arc = function (x, y, r, ...rest) {
    dots++;
    for (const t of texts) if (t.canvas === this.canvas && x + r > t.x && x - r < t.end && Math.abs(y - t.y) < r + 4) found.push(t.text);
    return arc.call(this, x, y, r, ...rest);
  };
  diagram.drawNow();
  Object.assign(pen, { fillText, arc });
  return texts.length && dots ? found : ['nothing is drawn'];
})()`

// faintTexts returns the texts with too little contrast. Of elements it computes the background
// from their ancestors; on the canvases it looks at the pixels that a text is written over.
// Colours that are changing count as what they will be.
const faintTexts = `(() => {
  for (const a of document.getAnimations()) if (a instanceof CSSTransition) a.finish();
  const parse = s => {
    const [r, g, b, a = 1] = s.match(/[\d.]+/g).map(Number), k = s.startsWith('color(') ? 255 : 1;
    return { r: r * k, g: g * k, b: b * k, a };
  };
  const over = (c, d) => ({ r: c.r * c.a + d.r * (1 - c.a), g: c.g * c.a + d.g * (1 - c.a), b: c.b * c.a + d.b * (1 - c.a), a: 1 });
  const linear = v => (v /= 255) <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4;
  const light = c => 0.2126 * linear(c.r) + 0.7152 * linear(c.g) + 0.0722 * linear(c.b);
  const contrast = (a, b) => { const [x, y] = [light(a), light(b)].sort((p, q) => q - p); return (x + 0.05) / (y + 0.05); };
  const found = new Set();
  const judge = (ink, back, text) => {
    const c = contrast(over(ink, back), back);
    if (c < 4.5) found.add(c.toFixed(2) + ': ' + text.trim().slice(0, 40) + ' ' + JSON.stringify([ink, back]));
  };

  const canvas = over(parse(getComputedStyle(document.body).backgroundColor), { r: 255, g: 255, b: 255, a: 1 });
  const behind = e => e ? over(parse(getComputedStyle(e).backgroundColor), behind(e.parentElement)) : canvas;
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode.data, e = texts.currentNode.parentElement;
    if (!text.trim() || !e.checkVisibility({ visibilityProperty: true })) continue;
    const style = getComputedStyle(e), ink = parse(e instanceof SVGElement ? style.fill : style.color);
    for (let p = e; p; p = p.parentElement) ink.a *= Number(getComputedStyle(p).opacity);
    judge(ink, behind(e), text);
  }
  for (const e of document.querySelectorAll('[placeholder]')) judge(parse(getComputedStyle(e, '::placeholder').color), behind(e), e.placeholder);
  if (!document.querySelector('canvas')) return [...found];

  const write = CanvasRenderingContext2D.prototype.fillText;
  const copy = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  let written = 0;
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y, ...rest) {
    const ratio = this.getTransform().a, width = Math.round(this.measureText(text).width * ratio), count = new Map();
    if (text && width > 0 && x + width / ratio > 0 && x * ratio < this.canvas.width) {
      copy.canvas.width = width; copy.canvas.height = 6;
      copy.drawImage(this.canvas, -x * ratio, -(y - 3) * ratio);
      const { data } = copy.getImageData(0, 0, width, 6);
      for (let i = 0; i < data.length; i += 4) if (data[i + 3]) { const key = data.slice(i, i + 3).join(); count.set(key, (count.get(key) || 0) + 1); }
      const [most] = [...count].sort((a, b) => b[1] - a[1])[0] || [];
      const probe = document.body.appendChild(document.createElement('i'));
      probe.style.color = this.fillStyle;
      const ink = parse(getComputedStyle(probe).color);
      probe.remove();
      ink.a *= this.globalAlpha;
      if (most) { judge(ink, parse(most), 'canvas: ' + text); written++; }
    }
    return write.call(this, text, x, y, ...rest);
  };
  diagram.drawNow();
  CanvasRenderingContext2D.prototype.fillText = write;
  if (!written) found.add('nothing is written on the canvas');
  return [...found];
})()`
