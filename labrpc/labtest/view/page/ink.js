// Colours and text on canvases.
const ink = (() => {
  const names = [
    'back',
    'fore',
    'faint',
    'line',
    'panel',
    'bad',
    'fault',
    'down',
    'request',
    'reply',
    'extra',
    'accent',
    'warn',
    'follower',
    'leader',
    'candidate',
    'precandidate',
  ];
  const font = '11px ui-monospace, monospace';
  let colors = {};

  // read resolves the style sheet's colours, which depend on the theme.
  function read() {
    const probe = document.body.appendChild(document.createElement('i'));
    colors = {};
    for (const name of names) {
      probe.style.color = `var(--${name})`;
      colors['--' + name] = getComputedStyle(probe).color;
    }
    probe.remove();
  }
  read();

  let letter = 0; // width of a character
  // fit shortens a text to a width, to nothing if only a few characters fit.
  function fit(g, text, width) {
    letter ||= g.measureText('m').width;
    const most = Math.floor(width / letter);
    if (text.length <= most) return text;
    return most < 4 ? '' : text.slice(0, most - 1) + '…';
  }

  // label writes a text with a halo, so that lines behind it do not disturb.
  function label(g, text, x, y, color) {
    g.strokeStyle = colors['--back'];
    g.lineWidth = 4;
    g.lineJoin = 'round';
    g.strokeText(text, x, y);
    g.fillStyle = color;
    g.fillText(text, x, y);
  }

  return { font, read, fit, label, color: name => colors[name] };
})();
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
  ink.read();
  diagram.draw();
});
