// Updates the title and the chapter menu of a page. The style sheet shows the chapter that
// contains the anchor of the address, so the chapters also work without this script.
'use strict';

/** Returns the chapter that the reader sees, if the page has any. */
const shownArticle = () => document.querySelector('article:target, article:has(:target)') ?? document.querySelector('article');

function markChapter() {
  const article = shownArticle();
  if (!article) return;
  document.title = `${article.querySelector('h1').textContent} - Raft in Five Lessons`;
  for (const link of all('.chapters a')) {
    link.ariaCurrent = link.getAttribute('href') === `#${article.id}` ? 'page' : null;
  }
}

markChapter();
// A browser may set :target only when the page is loaded.
addEventListener('load', markChapter);
addEventListener('hashchange', markChapter);
$('skip-to-text').onclick = () => document.querySelector('main').focus();
