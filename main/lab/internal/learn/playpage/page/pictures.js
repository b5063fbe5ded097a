// The labs' pictures, and the parts that they share. See Picture in protocol.d.ts.

/** @type {Record<string, Picture>} by lab; the scripts in the folder labs add theirs */
const pictures = {};

/** Returns the picture of the lab that is open. */
const picture = () => pictures[session.lab.id];

/**
 * Replaces the viewer's sentence chat.TOPIC.NAME by play.LAB.says.NAME, if the lab has that text.
 * @param {Required<Phrase>} usual
 */
function inOwnWords({ key, args }) {
  const own = `play.${session.lab.id}.says.${key.split('.').at(-1)}`;
  return { key: language.has(own) ? own : key, args };
}

/**
 * Returns the list that explains a picture's signs.
 * @param {Record<string, string | Element>} signs a sample or its classes, by NAME of the text
 *     play.LAB.sign.NAME
 */
const legend = signs =>
  h('ul', { class: 'legend' }, Object.entries(signs).map(([name, sample]) =>
    h('li', {}, typeof sample === 'string' ? h('i', { class: sample }) : sample,
      say(`play.${session.lab.id}.sign.${name}`))));
