// Finds the sections and table rows that match a query, with Fuse.js. search.js loads this file on demand.
'use strict';

class SearchEngine {
  /** Matches a Chinese character, a number such as "2.3", or a word with its inner hyphens and underscores. */
  static #WORD = /\p{sc=Han}|\d+(?:\.\d+)+|[\p{sc=Latin}\d]+(?:[-_][\p{sc=Latin}\d]+)*/gu;

  /** The length of an excerpt, and of its part before the match, in characters. */
  static #EXCERPT = 170;
  static #LEAD = 45;

  static #FIELDS = [{name: 'title', weight: 4}, {name: 'text', weight: 2}, {name: 'place', weight: 1}];

  /** The entries. A field holds its terms as `<one> <two>`, so that "lease" does not find "release". */
  #entries;

  /** All terms as `<term>`, among which a misspelt word is looked up. Of equally similar terms, the most frequent one is found first. */
  #vocabulary;

  /** @param {string[][]} entries as `SearchIndex` writes them */
  constructor(entries) {
    const counts = new Map();
    const getFn = (entry, [field]) => {
      const terms = (entry[field].match(SearchEngine.#WORD) ?? []).flatMap(SearchEngine.#termsOf);
      terms.forEach(term => counts.set(term, (counts.get(term) ?? 0) + 1));
      return `<${terms.join('> <')}>`;
    };
    this.#entries = new Fuse(entries.map(([address, place, title, text]) => ({address, place, title, text})),
      {keys: SearchEngine.#FIELDS, getFn, useExtendedSearch: true, isCaseSensitive: true, includeScore: true, includeMatches: true});
    const byFrequency = [...counts].sort((a, b) => b[1] - a[1]).map(([term]) => `<${term}>`);
    this.#vocabulary = new Fuse(byFrequency, {threshold: 0.3, ignoreLocation: true});
  }

  /**
   * Returns the terms under which a word is found: the word and each of its endings, without separators.
   * So `max-connections` and `maxConnections` find `RAFT_MAX_CONNECTIONS`.
   */
  static #termsOf(word) {
    const parts = word.replace(/([a-z])([A-Z])/g, '$1-$2').toLowerCase().split(/[-_]/);
    return parts.map((_, first) => parts.slice(first).join(''));
  }

  /** Returns the entries with all words of a query, the best first. If there is none, tries the most similar words. */
  find(query) {
    const terms = (query.match(SearchEngine.#WORD) ?? []).map(word => SearchEngine.#termsOf(word)[0]);
    const hits = this.#withAll(terms);
    if (hits.length) return {hits, similar: false};
    const similar = term => this.#vocabulary.search(`<${term}>`)[0]?.item.slice(1, -1) ?? term;
    return {hits: this.#withAll(terms.map(term => this.#withAll([term]).length ? term : similar(term))), similar: true};
  }

  #withAll(terms) {
    // The apostrophe asks for an exact match. A whole term matches twice, so it ranks above a longer one.
    const anywhere = term => ({$or: SearchEngine.#FIELDS.flatMap(({name}) => [{[name]: `'<${term}`}, {[name]: `'<${term}>`}])});
    const phrase = `<${terms.join('> <')}`;
    return this.#entries.search({$and: terms.map(anywhere)})
      .map(({item, score, matches}) => ({
        ...item,
        terms,
        hasPhrase: matches.some(({value}) => value.includes(phrase)),
        // A low score is good. Fuse.js prefers short texts, and ignores how often a text has the terms.
        score: score / matches.flatMap(match => match.indices).length ** 2,
      }))
      .sort((a, b) => b.hasPhrase - a.hasPhrase || a.score - b.score);
  }

  /** Returns the words of a text that one of the terms finds, with their positions. */
  static matches(text, terms) {
    const isFound = own => terms.some(term => own.startsWith(term));
    return [...text.matchAll(SearchEngine.#WORD)].filter(([word]) => SearchEngine.#termsOf(word).some(isFound));
  }

  /** Returns the first part of a text in which the most different words match. */
  static excerpt(text, terms) {
    const matches = SearchEngine.matches(text, terms);
    let best = {start: 0, words: 0};
    for (const start of [0, ...matches.map(({index}) => Math.max(0, index - SearchEngine.#LEAD))]) {
      const inside = matches.filter(match => match.index >= start && match.index + match[0].length < start + SearchEngine.#EXCERPT);
      const words = new Set(inside.map(([word]) => word.toLowerCase())).size;
      if (words > best.words) best = {start, words};
    }
    const start = text.lastIndexOf(' ', best.start) + 1;
    const end = text.indexOf(' ', best.start + SearchEngine.#EXCERPT);
    return (start ? '… ' : '') + (end < 0 ? text.slice(start) : `${text.slice(start, end)} …`);
  }
}
