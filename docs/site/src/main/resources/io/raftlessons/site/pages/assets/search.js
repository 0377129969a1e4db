// Runs the dialog of the search. The library and the index load when the dialog first opens.
'use strict';

class SearchDialog {
  /** Number of results that the dialog shows at most. */
  static #LIMIT = 40;

  #dialog = $('search-dialog');
  #field = $('search-field');
  #results = $('search-results');

  /** The names of the scripts that are loaded. A retry skips them, because a class can be declared only once. */
  #loaded = new Set();

  /** @type {Promise<SearchEngine> | undefined} undefined before the first use, and after a failure to load */
  #engine;

  constructor() {
    $('open-search').onclick = () => this.#open();
    this.#field.oninput = () => this.#update();
    this.#dialog.onkeydown = event => this.#press(event);
    this.#dialog.onclick = ({target, ctrlKey, metaKey}) => {
      // The content fills the dialog, so only a click beside the dialog has it as its target.
      if ((target === this.#dialog || target.closest('a, button')) && !ctrlKey && !metaKey) this.#dialog.close();
    };
    addEventListener('keydown', event => {
      const typing = event.target.isContentEditable || event.target.matches('input:not([type=checkbox]), textarea');
      const opens = event.ctrlKey || event.metaKey ? event.key === 'k' : event.key === '/' && !typing && shortcuts.allows(event.key);
      if (!opens || event.defaultPrevented || document.querySelector('dialog[open]')) return;
      event.preventDefault();
      this.#open();
    });
  }

  #open() {
    this.#dialog.showModal();
    this.#field.select();
    this.#update();
  }

  async #load() {
    fill($('search-status'), 'Loading the index…');
    for (const name of ['fuse.js', 'search-engine.js', 'search-index.js']) {
      if (this.#loaded.has(name)) continue;
      await new Promise((onload, reject) => {
        const onerror = () => reject(new Error(
          `The page could not load assets/${name}. Check your connection, or unpack the whole zip file, and try again.`));
        document.head.append(el('script', {src: `${ROOT}assets/${name}`, onload, onerror}));
      });
      this.#loaded.add(name);
    }
    return new SearchEngine(SEARCH_ENTRIES);
  }

  async #update() {
    let engine;
    try {
      engine = await (this.#engine ??= this.#load());
    } catch (error) {
      this.#engine = undefined;
      fill($('search-status'), error.message);
      return;
    }
    const query = this.#field.value.trim();
    const {hits, similar} = engine.find(query);
    fill($('search-status'), this.#summary(query, hits.length, similar));
    fill(this.#results, hits.slice(0, SearchDialog.#LIMIT).map(hit => this.#item(hit)));
    this.#results.scrollTop = 0;
  }

  #summary(query, count, similar) {
    if (!query) return 'Type words, a name or a flag. The search leaves out solutions, hints and answers.';
    if (!count) return `No section contains “${query}”. Try fewer or other words.`;
    const shown = count > SearchDialog.#LIMIT ? `The best ${SearchDialog.#LIMIT} of ` : '';
    return `${shown}${count} ${count === 1 ? 'result' : 'results'} for ${similar ? 'words similar to ' : ''}“${query}”`;
  }

  #item({address, place, title, text, terms}) {
    return el('li', {}, el('a', {href: ROOT + address},
      el('b', {}, this.#marked(title, terms)), ' ', el('small', {}, place), ' ',
      el('p', {}, this.#marked(SearchEngine.excerpt(text, terms), terms))));
  }

  /** Returns the parts of a text, with each matching word in a `mark`. */
  #marked(text, terms) {
    const parts = [];
    let end = 0;
    for (const {0: word, index} of SearchEngine.matches(text, terms)) {
      parts.push(text.slice(end, index), el('mark', {}, word));
      end = index + word.length;
    }
    return [...parts, text.slice(end)];
  }

  async #press(event) {
    if (event.isComposing) return;
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
    if (step) {
      event.preventDefault();
      const stops = [this.#field, ...this.#results.querySelectorAll('a')];
      stops[stops.indexOf(event.target) + step]?.focus();
    } else if (event.key === 'Enter' && event.target === this.#field) {
      event.preventDefault();
      await this.#update(); // a fast reader presses Enter before the index has loaded
      if (this.#dialog.open) this.#results.querySelector('a')?.click();
    } else if (/^(\S|Backspace)$/.test(event.key) && !event.ctrlKey && !event.metaKey) {
      this.#field.focus(); // so that typing on a result continues the query
    }
  }
}

new SearchDialog();
