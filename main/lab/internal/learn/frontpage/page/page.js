/// <reference path="../../playpage/page/faces.js" />
'use strict';
document.querySelector('header')?.append(language.button());
language.apply();

/**
 * Creates an SVG element, for the playground's faces.
 * @param {string} name
 * @param {Attributes} attributes
 * @param {...(SVGElement | SVGElement[])} children
 */
function svg(name, attributes, ...children) {
  const e = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) e.setAttribute(key, value);
  e.append(...children.flat());
  return e;
}

// data-face has a look, which is a number or "boss", and then moods.
for (const place of document.querySelectorAll('[data-face]')) {
  const [look, ...moods] = (place.getAttribute('data-face') ?? '').split(' ');
  place.append(faces.draw(look === 'boss' ? look : Number(look), /** @type {Mood[]} */ (moods)));
}
