/* ---- free play: the servers, the bug and the random play that the user chooses ---- */
const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const serversOf = play => play.lines.find(line => line.startsWith('cluster ')).split(' ').slice(1);
const ofSize = (play, size) => ({...play, lines: play.lines.map(line => line.replace(/^cluster n1 .*/, ['cluster', ...NAMES.slice(0, size)].join(' ')))});

const select = (id, label, options, chosen) => el('label', {}, label, el('select', {id}, options.map(([value, text]) => el('option', {value, selected: value == chosen}, text))));

/* Returns the free play that the controls describe. */
function chosenFreePlay() {
  const bug = $('bug')?.value || '';
  return {...ofSize(lesson(play).free, $('size')?.value), bug, ...bug && {title: 'Find the bug'}};
}

/* Shows the controls of free play. The controls are replaced only when the play changes, because the user may be typing. */
let shownSettings;
function showSettings() {
  const hidden = play.scene >= 0 || play.watch, shows = hidden ? '' : [play.lesson, serversOf(play), play.bug, play.seed].join();
  if (shows === shownSettings) return;
  const focused = $('settings').contains(document.activeElement) && document.activeElement.id;
  shownSettings = shows;
  $('settings').replaceChildren(...hidden ? [] : settings(play, lesson(play)));
  if (focused) $(focused)?.focus();
}

/* Returns the controls that only free play has. */
function settings(play, lesson) {
  const bugs = lesson.bugs.map(bug => [bug.id, bug.title]);
  return [
    serversOf(play)[0] === 'n1' ? select('size', 'Servers', [3, 4, 5].map(size => [size, size]), serversOf(play).length) : '',
    inPage && bugs.length ? select('bug', 'Bug', [['', 'none'], ...bugs], play.bug) : '',
    el('div', {}, el('label', {for: 'seed'}, 'Random play'), el('input', {id: 'seed', inputmode: 'numeric', pattern: '[0-9]{1,18}', required: '', title: 'any number. The same number always leads to the same play', value: play.seed || 1}), el('button', {}, 'Play'))].filter(Boolean);
}

/* Returns a paragraph about the buttons for clients, if the servers answer requests. */
function howToSend() {
  const send = current.requests && current.choices.find(c => /^(propose|append) /.test(c.command));
  return send ? paragraphs(`Click **${send.label}** on the card of any server, and the card shows the answer. Only a leader accepts it.`) : [];
}

/* Returns the paragraphs that suggest what to try. */
function ideas(play, lesson, bug) {
  if (play.seed) return paragraphs(`Messages arrive in any order, some are lost, and servers crash. Click **Next move**, or any other button to continue in your own way.${inPage ? ' The address of this page leads back to this play.' : ''}`);
  return bug ? [el('p', {}, 'These servers contain a bug: ', el('b', {}, bug.title), '. Can you make them break a rule?'), ...(ahead() ? [] : [el('p', {}, el('button', {id: 'solve'}, 'Show me how'))])] : [...howToSend(), ...paragraphs(lesson.ideas)];
}

/* Returns the part of the page's address that leads to a random play, and the play to which an address leads. */
const linkTo = play => play.seed ? `#seed=${play.seed}&lesson=${play.lesson.slice(8, 9)}${play.bug && '&bug=' + play.bug}${play.size ? '&servers=' + play.size : ''}` : '#';
function linked() {
  const address = new URLSearchParams(location.hash.slice(1)), numbers = P.lessons.map(l => l.name.slice(8, 9));
  if (!['seed', 'lesson', 'bug'].some(key => address.has(key))) return undefined;
  const number = address.get('lesson') || numbers[0], lesson = P.lessons[numbers.indexOf(number)], bug = address.get('bug') || '';
  const bugs = inPage && lesson ? lesson.bugs.map(b => b.id) : [];
  return !lesson ? {refused: `this page has no lesson ${number}. It has ${numbers.join(', ')}`}
    : bug && !bugs.includes(bug) ? {refused: `this page has no bug ${bug} in lesson ${number}. It has ${bugs.join(', ') || 'none'}`}
    : {lesson: lesson.name, seed: address.get('seed') || '', bug, size: address.get('servers')};
}

/* Starts the play of an address, or says why there is none. */
async function openLinked(address) {
  notice = address.refused || (address.seed ? '' : 'it lacks a seed, such as seed=1');
  const before = current;
  if (!notice) await random(address);
  if (notice && current === before) fail(`The address leads to no play: ${notice}`);
}
