// Marks each table of sentences that is wider than its column. On a phone, the style sheet then stacks the cells of each row.
'use strict';

/** The length from which a cell counts as a sentence. A table of names or numbers scrolls sideways, so that its columns stay comparable. */
const SENTENCE_LENGTH = 50;

const tablesOfSentences = all('article table').filter(table => [...table.querySelectorAll('td')].some(cell => cell.textContent.length >= SENTENCE_LENGTH));

function markWideTables() {
  const wide = tablesOfSentences.filter(table => !table.matches('.stacked') && table.scrollWidth > table.clientWidth + 1);
  for (const table of wide) {
    table.classList.add('stacked');
    for (const cell of table.querySelectorAll('td')) cell.dataset.title = table.tHead?.rows[0].cells[cell.cellIndex]?.textContent ?? '';
  }
}

markWideTables();
// A table has no size while its chapter is hidden or its fold is closed.
for (const event of ['load', 'resize', 'hashchange', 'toggle']) addEventListener(event, markWideTables, true);
