// Opens the folds of a text while the browser prints it.
'use strict';

addEventListener('beforeprint', () => {
  const closed = all('article details:not([open])');
  for (const fold of closed) fold.open = true;
  addEventListener('afterprint', () => {
    for (const fold of closed) fold.open = false;
  }, {once: true});
});
