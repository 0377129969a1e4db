// Leads from the address of a moved page or section to its text. Redirects.java writes the links.
'use strict';

function followMove() {
  const section = document.getElementById(location.hash.slice(1));
  const page = document.querySelector('#successor a');
  if (section?.matches('a.moved')) location.replace(section.href);
  // A source file keeps the anchors of its lines when it moves.
  else if (page) location.replace(page.hash ? page.href : page.href + location.hash);
}

followMove();
addEventListener('hashchange', followMove);
