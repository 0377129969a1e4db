// Tells the story of a mark in a dialog, move by move. A frame draws the diagram.
'use strict';

/**
 * @typedef {object} Moment a marked move of a story
 * @property {'mistake' | 'harm'} kind
 * @property {number} move the number of the move, from 1
 * @property {string[]} lines what has happened in the move
 *
 * @typedef {object} Story
 * @property {string} rule the rule that breaks first
 * @property {string[]} choices that rule among some others
 * @property {number} voters how many of the servers are voters at the start
 * @property {string[]} summary the whole story in a few sentences
 * @property {string[]} opening what the reader must know before the first move
 * @property {{text: string, run?: number, first?: number, last?: number}[]} moves each with the index of its run, and its events
 * @property {Moment[]} moments
 * @property {object[]} runs the data of the diagrams; empty in a story of the ingress or the archive
 */

/** @type {Map<string, {story: Promise<Story>, receive: (story: Story) => void}>} */
const storyFiles = new Map();

/** Receives a story. Each script in the folder `stories` calls it. */
function receiveStory(id, story) {
  storyFiles.get(id).receive(story);
}

/** Loads the story of a mark as a script, because a page on a disk cannot fetch a file. @returns {Promise<Story>} */
function loadStory(id) {
  if (!storyFiles.has(id)) {
    const file = {};
    file.story = new Promise((resolve, reject) => {
      file.receive = resolve;
      const script = el('script', {src: `${ROOT}stories/${id}.js`});
      script.onload = script.onerror = () => reject(new Error(
        `The page could not load stories/${id}.js. Check your connection, or unpack the whole zip file, and try again.`));
      document.head.append(script);
    });
    file.story.catch(() => storyFiles.delete(id));
    storyFiles.set(id, file);
  }
  return storyFiles.get(id).story;
}

/** Returns the first voters, and the other servers that take part in a story. @param {Story} story */
function serversOf({runs, voters}) {
  const takesPart = server => runs.some(run => Object.values(run.msg).some(({from, to}) => from === server || to === server)
    || run.ev.some(event => event.n === server));
  return runs[0].nodes.filter((server, index) => index < voters || takesPart(server));
}

/** @param {Moment} moment */
const momentBox = ({kind, lines}) => el('div', {className: `moment ${kind}`}, el('b', {}, `The ${kind}`), lines.map(text => el('p', {}, text)));

class StoryPlayer {
  /** @type {Story | undefined} */
  #story;

  /** The number of the shown move, from 1. */
  #number = 1;

  #frame = el('iframe', {title: 'The diagram of the story', src: `${ROOT}frames/story.html`});

  /** @param {(number: number) => void} onMove receives the number of each move that is shown */
  constructor(onMove) {
    this.onMove = onMove;
    const keys = {
      ArrowLeft: () => this.#go(this.#number - 1),
      ArrowRight: () => this.#go(this.#number + 1),
      Home: () => this.#go(1),
      End: () => this.#go(Infinity),
      Escape: () => $('story').close(),
    };
    $('previous-move').onclick = keys.ArrowLeft;
    $('next-move').onclick = keys.ArrowRight;
    $('last-move').onclick = keys.End;
    $('close-story').onclick = keys.Escape;
    $('story').onkeydown = event => {
      if (event.altKey || event.ctrlKey || event.metaKey || !keys[event.key]) return;
      event.preventDefault();
      keys[event.key]();
    };
    addEventListener('message', ({source, data}) => {
      if (source !== this.#frame.contentWindow || !$('story').open) return;
      if (data.ready) this.#draw();
      else keys[data.key]();
    });
    fill($('story-frame'), this.#frame);
  }

  /**
   * @param {{title: string, change: string[], reason: Element, next?: string}} line the marked line, and the id of the next mark with a story
   * @param {Story} story
   * @param {number} number the first move to show
   */
  open(line, story, number) {
    this.#story = story;
    $('story').classList.toggle('text-only', story.runs.length === 0);
    $('story-title').textContent = line.title;
    fill($('story-change'), differenceBlock(line.change));
    const boxesOf = move => story.moments.filter(moment => moment.move === move).map(momentBox);
    fill($('story-opening'), line.reason, el('p', {id: 'story-summary'}, story.summary.join(' ')),
      story.opening.map(text => el('p', {className: 'soft'}, text)));
    fill($('story-moments'), story.moments.map(({kind, move}) => button(`The ${kind}: move ${move}`, () => this.#go(move), kind)));
    fill($('moves'), story.moves.map((move, index) => el('li', {onclick: () => this.#go(index + 1)}, move.text,
      index + 1 < story.moves.length && boxesOf(index + 1))));
    fill($('story-ending'), boxesOf(story.moves.length),
      line.next && el('p', {}, el('a', {href: `#${line.next}`}, 'Go to the next line with a story')));
    if (!$('story').open) $('story').showModal();
    this.#go(number);
    $('next-move').focus();
  }

  #go(wanted) {
    const moves = this.#story.moves;
    const number = this.#number = Math.max(1, Math.min(wanted, moves.length));
    const ended = number === moves.length;
    [...$('moves').children].forEach((item, index) => {
      item.hidden = index >= number;
      item.ariaCurrent = index + 1 === number ? 'step' : null;
    });
    $('story-ending').hidden = !ended;
    // A disabled button would lose the focus, and the dialog would no longer receive the keys.
    $('previous-move').ariaDisabled = String(number === 1);
    $('next-move').ariaDisabled = $('last-move').ariaDisabled = String(ended);
    $('move-number').textContent = `Move ${number} of ${moves.length}`;
    const item = $('moves').children[number - 1];
    this.#scrollTo(ended ? $('story-ending') : number === 1 ? $('story-summary') : item);
    $('story-announcement').textContent = `Move ${number}. ${item.innerText} ${ended ? $('story-ending').innerText : ''}`;
    this.#draw();
    this.onMove(number);
  }

  /** Scrolls to the end of the text, but not past the beginning of its last part. @param {Element} last */
  #scrollTo(last) {
    const text = $('story-text');
    text.scrollTop += last.getBoundingClientRect().top - text.getBoundingClientRect().top;
  }

  #draw() {
    const {moves, runs} = this.#story, move = moves[this.#number - 1];
    if (runs.length === 0) return;
    const run = {...runs[move.run], nodes: serversOf(this.#story)};
    const moments = this.#story.moments.filter(moment => moment.move <= this.#number).map(moment => ({...moment, ...moves[moment.move - 1]}));
    // A page on a disk has no origin that postMessage could name.
    this.#frame.contentWindow.postMessage({move, run, moments, firstEvents: moves.map(each => each.first)}, '*');
  }
}
