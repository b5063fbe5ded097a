'use strict';
// The runs: each is a page of its own in a frame, made when the reader comes near.
const shared = JSON.parse(document.getElementById('shared').textContent);
const near = new IntersectionObserver(
  entries => {
    for (const { target, isIntersecting } of entries) {
      if (!isIntersecting) continue;
      near.unobserve(target);
      let text = JSON.parse(target.querySelector('script').textContent);
      for (const [place, part] of Object.entries(shared)) text = text.replace(place, () => part);
      const frame = target.querySelector('iframe');
      frame.addEventListener('load', () => { // on a phone, the frame is as high as its page
        const { body } = frame.contentDocument;
        const fit = () => frame.style.setProperty('--needed', body.offsetHeight + 3 + 'px');
        new frame.contentWindow.ResizeObserver(() => requestAnimationFrame(fit)).observe(body);
      });
      frame.srcdoc = text;
    }
  },
  { rootMargin: '800px' },
);
for (const run of document.querySelectorAll('.run')) {
  const frame = document.createElement('iframe');
  frame.dataset.sayTitle = 'tour.run';
  frame.allowFullscreen = true;
  run.prepend(frame);
  run.querySelector('details').open = false;
  near.observe(run);
}

const retitle = () => (document.title = document.querySelector('h1')?.innerText ?? document.title);
document.body.prepend(language.button());
language.apply();
language.onChange(retitle);
retitle();

// A link to a source file opens it above the text, so that the reader keeps the place.
const file = document.getElementById('file');
document.addEventListener('click', e => {
  const link = e.target.closest('a[href^="#src-"]');
  if (!link) return;
  e.preventDefault();
  const source = document.getElementById(link.getAttribute('href').slice(1));
  file.querySelector('h2').textContent = source.querySelector('summary').textContent;
  const text = file.querySelector('pre');
  text.replaceChildren(...source.querySelector('pre').cloneNode(true).childNodes);
  file.showModal();
  text.scrollTo(0, 0);
  text.focus();
});
file.addEventListener('click', e => {
  if (e.target === file) file.close(); // outside of it
});
