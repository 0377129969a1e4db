// Adds a button to each command of a text that works on the site, and marks the other commands as needing a clone.
'use strict';

/**
 * @typedef {object} Offer the button or link that replaces a command on the site
 * @property {string} label
 * @property {() => void} [action]
 * @property {string} [href]
 */

/** Matches a command of ./lab in a sentence. A capital letter distinguishes the name of a test from the next word. */
const LAB_COMMAND = new RegExp(`(\\./lab(?: (?:${[
  '(?:start|hint|solution|watch) \\d\\.\\d',
  'raft(?: run| [123])?',
  'play(?: raft| \\S+(?= --mine))?(?: --mine)?',
  '(?:bug|trace) [\\w-]+',
  'hunt',
  '(?:\\d\\.\\d )?[a-z]+[A-Z]\\w*',
  '\\d\\.\\d',
].join('|')}))?(?: -D\\S+)*)`);

/**
 * Returns what a command does on this page, or nothing if it needs a clone.
 * @param {string} command
 * @param {object} [bench] the workbench, if the page has one
 * @returns {Offer | undefined}
 */
function offerFor(command, bench) {
  const [program, ...words] = command.replace(/\s+#.*/, '').trim().split(/\s+/);
  if (program !== './lab') return undefined;
  const [first = '', second = ''] = words;
  if (first === 'trace') {
    return /^[a-z]/.test(second) ? {label: 'Open the diagram', href: `${ROOT}traces/${second}.html`} : undefined;
  }
  if (!bench) return undefined;
  if (first === 'play') return offerToPlay(words.slice(1), bench);
  if (bench.program === 'raft') {
    if (first !== 'raft' || second === 'run') return undefined;
    return {label: second ? `Run stage ${second}` : 'Run all stages', action: () => bench.run(second)};
  }
  if (!first) return {label: 'Run the lesson', action: () => bench.run('')};
  if (bench.task(first) || /^[a-z]+[A-Z]/.test(first)) {
    return {label: `Run ${first}`, action: () => bench.run(words.join(' '))};
  }
  return bench.task(second) && {
    start: {label: 'Add the methods', action: () => bench.write(second)},
    hint: {label: 'Show a hint', action: () => bench.hint(second)},
    solution: {label: 'Show the solution', action: () => bench.solution(second)},
    watch: {label: 'Run (Ctrl+Enter)', action: () => bench.run(second)},
  }[first];
}

/** @param {string[]} words the arguments of ./lab play @returns {Offer | undefined} */
function offerToPlay(words, bench) {
  if (words.includes('--bug')) return undefined;
  const name = words.find(word => !word.startsWith('-'));
  const mine = words.includes('--mine');
  if (name === 'raft' || (name && mine && !bench.scenarios[name])) {
    return {label: 'Play the last story', action: () => bench.playStory()};
  }
  if (name && !bench.scenarios[name]) return undefined;
  return {label: mine ? 'Play your servers' : 'Play', action: () => bench.play(bench.scenarios[name], mine)};
}

/** Returns the link or the button that runs a command on this page. @param {Offer} offer */
function control(offer, content = offer.label) {
  return offer.href
    ? el('a', {className: 'button command', href: offer.href, title: offer.label}, content)
    : el('button', {className: 'command', title: offer.label, onclick: () => offer.action()}, content);
}

const needsClone = () => el('span', {className: 'needs-clone'}, 'needs a clone');

/** Returns a message of the grader, with a button in the place of each command that works here. */
function withCommands(message, bench) {
  return message.split(LAB_COMMAND).map((part, index) => {
    if (index % 2 === 0) return part;
    const offer = offerFor(part, bench);
    return offer ? control(offer) : [part, ' ', needsClone()];
  });
}

/**
 * Adds buttons to the commands of the page's text. A page without a workbench says once that its
 * commands need a clone, so its commands get no marks.
 */
function offerCommands(bench) {
  const isCommand = line => /^(\$ )?(\.\/|cd )/.test(line);
  for (const code of all('article code')) {
    const block = code.parentElement.matches('pre');
    const lines = code.textContent.trimEnd().split('\n');
    if (!isCommand(lines[0]) || code.closest('a')) continue;
    const offers = lines.map(line => offerFor(line, bench));
    if (!bench && !offers.some(Boolean)) continue;
    if (!block) {
      if (offers[0]) code.replaceWith(control(offers[0], code.cloneNode(true)));
      else code.after(' ', needsClone());
    } else if (lines.every(isCommand)) {
      code.parentElement.replaceWith(el('div', {className: 'commands'}, lines.map((line, index) => commandRow(line, offers[index]))));
    } else {
      code.parentElement.after(el('p', {className: 'caption'}, 'This is the output of the command. To run it yourself, you need a clone.'));
    }
  }
}

/** @param {string} line a command, perhaps with a comment @param {Offer} [offer] */
function commandRow(line, offer) {
  const [command, comment] = line.split(/\s+# /);
  return el('div', {}, el('span', {}, el('code', {}, command), comment && el('small', {}, comment)), offer ? control(offer) : needsClone());
}

if (!$('workbench')) offerCommands();
