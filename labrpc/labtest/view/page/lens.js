// A lens shows a run in the terms of one lab. It is an object with
//   name      of its tab
//   sees()    whether it applies to this run
//   segments(lane)  the node's state after each of its reports: {i, color, label}
//   bars()    what takes time, such as an operation: {lane, from, to, label, bad, faint, point,
//             tip, order, hollow, repeat}; to is -1 if it never ended
//   latencies()  the operations that the plot shows: {from, to, label, bad}
//   plotted   what those are: NAME of the texts view.plot.NAME and view.plot.NAME.open
//   leaders() the events at which a node becomes leader: {i, label}
//   panel(i)  an element: the state after event i
//   say(i)    an event in the lab's words, or ''; asked of operations, and of events whose state
//             is an object
//   story()   what changed: {i, text, weight, look, who}; the lightest lines go first when there
//             are too many; who defaults to the event's node
//   legend(shapes)  the lens's own signs: [whether it occurs, text, ...shapes]
// Only name and sees are required.
/** @type {any[]} */
const lenses = [];

// hue assigns a colour to a number or text that works in both themes.
function hue(x, alpha = 1) {
  let h = 0;
  for (const c of String(x)) h = (h * 31 + c.charCodeAt(0)) >>> 0;
  return `hsl(${(typeof x === 'number' ? x * 67 : h) % 360} 55% 50% / ${alpha})`;
}

// statesOf returns the events whose state fits, per lane and in order.
function statesOf(fits) {
  const lanes = run.lanes.map(() => []);
  let any = false;
  for (let i = 0; i < run.n; i++) {
    const s = run.state(i);
    if (s && typeof s === 'object' && run.lane[i] >= 0 && fits(s, i)) {
      lanes[run.lane[i]].push(i);
      any = true;
    }
  }
  return any ? lanes : null;
}

// upTo counts the items of a sorted list that are at most i.
function upTo(list, i) {
  let a = 0,
    b = list.length;
  while (a < b) {
    const m = (a + b) >> 1;
    if (list[m] <= i) a = m + 1;
    else b = m;
  }
  return a;
}

// lifeEvents holds, for each lane, the events at which its node starts or crashes.
const lifeEvents = run.lanes.map(() => []);
for (let i = 0; i < run.n; i++)
  if (run.lane[i] >= 0 && ['crash', 'start', 'restart'].includes(run.kind(i)))
    lifeEvents[run.lane[i]].push(i);

// wentDown returns the event at which a node crashed if it is down at event i, or else -1.
function wentDown(lane, i) {
  const latest = lifeEvents[lane][upTo(lifeEvents[lane], i) - 1];
  return run.kind(latest) === 'crash' ? latest : -1;
}

// caption translates a heading or a tag. Numbers, and words without a text, stay as they are.
function caption(english) {
  const key = 'view.label.' + String(english).replaceAll(' ', '-');
  return language.has(key) ? say(key) : String(english);
}
const heading = english => element('th', {}, caption(english));

// nameAt returns a lane's name, and says if the node is down at event i.
const nameAt = (lane, i) =>
  run.lanes[lane] + (wentDown(lane, i) >= 0 ? ` (${caption('down')})` : '');
