// The colleagues' faces, and the village of those who are cut off. A face is 64 units wide.

/** @typedef {'down' | 'paused' | 'lead' | 'busy' | 'bad' | 'away'} Mood */

const faces = (() => {
  const ink = '#33261f';
  /** @type {(d: string, fill: string, more?: Attributes) => SVGElement} */
  const shape = (d, fill, more = {}) => svg('path', { d, fill, ...more });
  /** @type {(d: string, stroke?: string, width?: number) => SVGElement} */
  const line = (d, stroke = ink, width = 1.7) =>
    shape(d, 'none', { stroke, 'stroke-width': width, 'stroke-linecap': 'round' });
  /** @type {(x: number, y: number, r: number) => string} the path of a circle */
  const disc = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 1 0 .01Z`;

  const dome = 'M17.5 30C14 8 50 8 46.5 30';
  const parted = dome + 'Q37 27 32 19Q27 27 17.5 30Z';
  /** Each has what is behind the head, and what is in front of it. */
  const hairdos = {
    bob: ['M14 43C8 4 56 4 50 43Q32 49 14 43Z', dome + 'L44 25Q32 22 20 25Z'],
    short: ['', dome + 'Q44 23 39 21Q28 26 20 24Z'],
    bun: [disc(32, 11, 6.5), parted],
    spiky: ['', 'M18 30L15 19L21 18L22 11L28 14L33 8L37 14L44 11L44 18L49 19L46 30Q43 21 32 23' +
      'Q21 21 18 30Z'],
    tails: [disc(14, 37, 5.5) + disc(50, 37, 5.5), parted],
    curly: [disc(18, 25, 6) + disc(46, 25, 6),
      disc(22, 19, 6) + disc(29, 16, 6.5) + disc(36, 16, 6.5) + disc(42, 19, 6)],
    bald: [disc(19, 26, 4.5) + disc(45, 26, 4.5), 'M26 38Q32 33 38 38Q32 37 26 38Z'],
  };
  const colleagues = /** @type {const} */ (['bob', 'short', 'bun', 'spiky', 'tails', 'curly']);
  const shirts = ['#e2674a', '#3f83c4', '#2f9c7d', '#e3a72f', '#9a68c4', '#d2608f', '#6f8f3a'];
  const skins = ['#fbd9bd', '#f2c29b', '#f8d0ac', '#d9a074', '#fbd9bd'];
  const hairs = ['#3a2a24', '#23232b', '#6b3f26', '#23232b'];

  /** @param {Mood[]} moods */
  function expression(moods) {
    const eyes = shape(disc(26.5, 32, 1.7) + disc(37.5, 32, 1.7), ink);
    if (moods.includes('down'))
      return [line('M24.5 30l4 4m0-4l-4 4M35.5 30l4 4m0-4l-4 4M29 40.5q3-2 6 0')];
    if (moods.includes('paused')) return [line('M24 32h5M35 32h5M28 39.5l2-1l2 1l2-1l2 1')];
    if (moods.includes('bad'))
      return [shape('M17 28h30v6q-8 4-15 0q-7 4-15 0Z', ink),
        shape(disc(26.5, 32, 1.8) + disc(37.5, 32, 1.8), '#fff'), line('M29 40q5 1 8-2')];
    if (moods.includes('away')) return [line('M24 33q2.5-4 5 0M35 33q2.5-4 5 0M28 38q4 4 8 0')];
    if (moods.includes('busy')) return [eyes, shape(disc(32, 39.5, 2.4), '#a63d2f')];
    if (moods.includes('lead')) return [eyes, shape('M27 37.5h10q-1 5-5 5t-5-5Z', '#a63d2f')];
    return [eyes, line('M28.5 38.5q3.5 3 7 0')];
  }

  /** The Peach Blossom Spring: hills, a hut and a tree in bloom. */
  const village = () => [
    shape('M-25 58Q-16 22 2 38Q30 6 62 36Q78 26 89 58Q32 70-25 58Z', '#b9dba6'),
    line('M-11 56V30M-11 42l-6-8M-11 38l7-8', '#7a5238', 2.6),
    shape(disc(-17, 27, 8) + disc(-9, 18, 9) + disc(-3, 28, 7), '#f7a8bd'),
    shape(disc(-17, 26, 1.7) + disc(-9, 15, 1.7) + disc(-6, 25, 1.7) + disc(-20, 46, 1.5) +
      disc(70, 20, 1.8) + disc(80, 27, 1.5), '#e0557f'),
    shape('M66 44h16v12h-16Z', '#fff3dc'),
    shape('M62 45L74 33L86 45ZM72 49h4v7h-4Z', '#a9743f'),
  ];

  /**
   * @param {number | 'boss'} look colleagues with different numbers look different
   * @param {Mood[]} [moods]
   */
  function draw(look, moods = []) {
    const boss = look === 'boss';
    const k = boss ? 1 : look;
    const [behind, front] = hairdos[boss ? 'bald' : colleagues[k % colleagues.length]];
    const [shirt, hair] = boss ? ['#3d4a63', '#6d6a6a'] : [shirts[k % 7], hairs[k % 4]];
    /** @type {(mood: Mood, ...parts: SVGElement[]) => SVGElement[]} */
    const when = (mood, ...parts) => (moods.includes(mood) ? parts : []);
    const glasses = !boss && k % 4 === 1 ? disc(26.5, 32, 4.4) + disc(37.5, 32, 4.4) : '';
    return svg(
      'svg',
      { class: 'face', viewBox: '0 0 64 64', 'aria-hidden': 'true' },
      when('away', svg('g', { class: 'village' }, village())),
      svg(
        'g',
        { class: 'portrait' },
        shape(disc(32, 32, 30), '#fff8ec'),
        shape(disc(32, 32, 30), shirt, { opacity: 0.22 }),
        shape(behind, hair),
        shape('M11 53.4Q15 45 32 45Q49 45 53 53.4A30 30 0 0 1 11 53.4Z', shirt),
        boss ? [shape('M26 45h12l-6 12Z', '#fff'), shape('M32 47l3 9l-3 4l-3-4Z', '#d2452f')] : [],
        shape('M18 30a14 15 0 0 1 28 0v2a14 14.5 0 0 1-28 0Z' + disc(18, 33, 3) + disc(46, 33, 3),
          skins[k % skins.length]),
        shape(disc(23, 37.5, 2.6) + disc(41, 37.5, 2.6), '#f0776a', { opacity: 0.35 }),
        shape(front, hair),
        line(glasses, ink, 1.1),
        expression(moods),
      ),
      when('lead', shape('M21 13L18-3L26 4L32-7L38 4L46-3L43 13Q32 10 21 13Z', '#f7c336',
        { stroke: '#a8720a', 'stroke-width': 1.4, 'stroke-linejoin': 'round' })),
      when('paused',
        svg('rect', { x: 3, y: 3, width: 58, height: 58, rx: 12, fill: '#9fd6f566',
          stroke: '#5aaede', 'stroke-width': 2 }),
        line('M10 22L22 10M11 30L30 11M44 55L55 44', '#fff', 2.4)),
      when('down', shape('M55-2L44 15h7l-4 13L61 9h-7l5-11Z', '#e5483a')),
    );
  }

  return { draw };
})();
