// Lets the reader enlarge the pictures of a text, and stop the animation.
'use strict';

/** Returns the smallest width at which the text of a picture is readable. Pictures of up to 500 pixels have a large font. */
const readableWidth = ({naturalWidth}) => naturalWidth > 500 ? naturalWidth : Math.ceil(0.7 * naturalWidth);

// A diagram is wider than a narrow column, so a click opens it in its full size.
for (const picture of all('article img:not(a img)')) {
  const link = el('a', {href: picture.src, className: 'picture'});
  picture.replaceWith(link);
  link.append(picture);
  picture.onload = () => link.style.setProperty('--readable', `${readableWidth(picture)}px`);
  picture.onload();
}

// A script cannot reach into an image. The style sheet of the animation stops it if the address has this anchor.
const STILL_ANCHOR = '#still';

for (const animation of all('img[src$="docs/play.svg"]')) {
  const address = animation.src;
  const toggle = button('Stop the animation', () => {
    const wasMoving = animation.src === address;
    animation.src = wasMoving ? address + STILL_ANCHOR : address;
    toggle.textContent = wasMoving ? 'Start the animation' : 'Stop the animation';
  }, 'motion');
  animation.closest('a').after(toggle);
}
