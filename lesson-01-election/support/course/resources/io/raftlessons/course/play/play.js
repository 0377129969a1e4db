/* ---- the play: a list of commands, of which the first ones are done ---- */
const P = JSON.parse($('data').textContent), KEY = 'play' + location.search;
const inPage = P.home === 'FILE', inFrame = P.home === 'FRAME';
let framedLesson = ''; // in a frame, the lesson that all requests name
let play, current = null, notice = '', queue = Promise.resolve();

const isComment = line => line.startsWith('#');
const lesson = p => P.lessons.find(l => l.name === p.lesson) || P.lessons[0];
/* Returns how many lines stay when the user undoes everything. */
const first = p => p.scene >= 0 ? lesson(p).scenes[p.scene].lines.length : p.lines.findIndex(line => line.startsWith('cluster ')) + 1;

/* Asks the servers. If they are not a part of this page, ./lab play runs them. */
async function ask(play, lines) {
  const request = [`${framedLesson || play.lesson} ${play.scene} ${play.bug || ''}`, ...lines].join('\n');
  try {
    if (P.home !== 'LAB') return JSON.parse(await answer(request));
    const reply = await fetch('/play' + location.search, {method: 'POST', body: request});
    return reply.ok ? await reply.json() : {refused: await reply.text()};
  } catch (failure) {
    return {refused: P.home !== 'LAB' ? String(failure.message || failure) : 'There is no answer. Is ./lab play still running in the terminal?'};
  }
}

/* Runs one action after the other, so that a fast click waits for the result of the one before it. */
const then = action => queue = queue.then(action);

/* Shows the play after some of its lines. Ends earlier if a line cannot be played. */
async function goTo(at) {
  const result = await ask(play, play.lines.slice(0, at));
  if (result.refused) return fail(result.refused);
  if (result.stop && result.stop.line > 0) {
    notice = `The play stops at "${play.lines[result.stop.line]}": ${result.stop.reason}`;
    return goTo(result.stop.line);
  }
  play.at = result.broken ? result.events.length : at;     // no line after the broken rule is played
  show(result);
}

async function act(command) {
  notice = '';
  if (command === ahead()) return goTo(forward());
  const lines = [...play.lines.slice(0, play.at), command], result = await ask(play, lines);
  if (result.refused) return fail(result.refused);
  if (result.stop) return fail(`"${command}" is not possible: ${result.stop.reason}`);
  if (play.at < play.deviatesAfter) play.deviatesAfter = 0; // the user leaves the script before its failure
  play.lines = lines;
  play.at = lines.length;
  play.follows = false;
  play.seed = '';                                          // the address no longer leads to this play
  show(result);
}

function fail(why) {
  notice = why;
  $('news').textContent = why;
  $('news').classList.add('failed');
}

function back() {
  let at = play.at - 1;
  while (at > 0 && isComment(play.lines[at - 1])) at--;
  return Math.max(first(play), at);
}
function forward() {
  let at = play.at;
  while (at < play.lines.length && isComment(play.lines[at])) at++;
  return Math.min(play.lines.length, at + 1);
}

/* Returns the next command if the user follows a play that was made before. */
const ahead = () => play.follows && play.lines.slice(play.at).find(line => !isComment(line)) || '';

function start(chosen) {
  current = null;
  play = {bug: '', seed: '', follows: true, at: chosen.deviatesAfter || chosen.lines.length, ...chosen};
  notice = '';
  return goTo(play.at);
}

/* Starts the random play of a number. It opens where it breaks a rule, or else at its beginning. */
async function random({lesson: name, seed, bug}) {
  const chosen = await ask({lesson: name, scene: 'seed', bug}, [seed]);
  if (chosen.refused) return fail(chosen.refused);
  await start({...chosen, seed, bug});
  if (!current.broken) await goTo(lesson(play).free.lines.length);
}

/* Shows a play in a frame. Without an argument, plays the current lines again, because the servers have changed. */
function openPlay(chosen) {
  return then(() => {
    if (chosen) framedLesson = chosen.lesson;
    notice = '';
    return chosen || !play ? start({...chosen || P.start, lesson: P.lessons[0].name}) : goTo(play.at);
  });
}

/* ---- the page ---- */
const PLAYS = P.lessons.flatMap(l => [...l.scenes, l.free]);
if (!PLAYS.some(p => p.title === P.start.title)) PLAYS.unshift(P.start);
const heading = name => name.replace(/lesson-0(\d)-/, 'Lesson $1: ');

function show(result) {
  const before = current, focused = document.activeElement && (document.activeElement.id || document.activeElement.dataset.command);
  const open = new Set([...document.querySelectorAll('details[open]')].map(d => d.dataset.details));
  current = result;
  prepare();
  const k = result.events.length - 1, from = k > 0 ? result.events[k - 1] : 0;
  document.title = `${play.title} - Raft in Five Lessons`;
  $('alarm').replaceChildren(...(result.broken ? alarm(result.broken, bugOf(play)) : play.at === play.deviatesAfter ? deviation(play.deviation) : []));
  $('cards').replaceChildren(...result.servers.map(s => card(s, result.broken ? {...result, choices: []} : result, before)));
  $('cards').classList.toggle('many', result.servers.length > 3);
  $('group').replaceChildren(...(result.broken ? [] : [el('div', {class: 'buttons'}, result.choices.filter(c => !c.server).map(c => button(c.label, c.command, marked(result))))]));
  $('guide').replaceChildren(...result.scene ? result.broken ? [] : [...guide(result.scene, play.at > result.scene.began), ...further(result.scene)] : story(result));
  $('settings').replaceChildren(...result.scene ? [] : settings(play, lesson(play)));
  if ($('again') && !document.querySelector('.next')) $('again').classList.add('next'); // the marked command is not possible
  document.querySelectorAll('details').forEach(d => d.open = open.has(d.dataset.details));
  document.body.classList.toggle('guided', Boolean(result.scene) && result.scene.step < result.scene.steps);
  tools();
  news(from); // before the diagram, because it takes room from it
  diagram(from);
  if (focused) refocus(focused);
  if (inFrame) return; // a frame may have no address and no storage
  if (linkTo(play) !== (location.hash || '#')) history.replaceState(null, '', linkTo(play));
  sessionStorage.setItem(KEY, JSON.stringify(play));
}

/* Returns the command of the marked button. */
const marked = result => result.scene ? result.scene.next : ahead();
const bugOf = play => lesson(play).bugs.find(bug => bug.id === play.bug);

/* Returns buttons for what the user can play after the end of a scene. */
function further(scene) {
  const next = PLAYS.slice(PLAYS.findIndex(p => p.title === play.title) + 1).find(p => p.scene !== 'free');
  return scene.step < scene.steps ? [] : [el('div', {class: 'buttons'}, [lesson(play).free, next].filter(Boolean).map(p => el('button', {'data-play': PLAYS.indexOf(p), class: p === next ? 'next' : undefined}, p === next ? 'Next: ' + p.title : p.title)))];
}

/* Returns the author's comments on the last step. Without comments, returns ideas for free play. */
function story(result) {
  let end = play.at;
  while (end > 0 && !isComment(play.lines[end - 1])) end--;
  let begin = end;
  while (begin > 0 && isComment(play.lines[begin - 1])) begin--;
  const texts = play.lines.slice(begin, end).map(line => line.slice(1));
  const bug = P.impl.startsWith('bug:') && !texts.length ? paragraphs(`These servers contain the bug ${P.impl.slice(4)}. Can you make them break a rule? \`./lab bug ${P.impl.slice(4)}\` explains the bug.`) : [];
  const next = ahead() && !result.broken ? [el('p', {}, el('button', {id: 'ahead'}, 'Next step'), ' ', el('code', {}, ahead()))] : [];
  const about = texts.length ? texts.map(text => el('p', {}, text)) : result.broken ? [] : ideas(play, lesson(play), bugOf(play));
  return [el('h2', {}, play.title), ...next, ...bug, ...about];
}

/* Loads the run into the diagram. On a phone, the diagram has no texts and no column for clients, and a tap on a step shows its text. */
function prepare() {
  load(current.run);
  view.bare = innerWidth < 600;
  if (view.bare) D.op = [];
}

/* The button that had the focus may be gone. Then the marked button gets it, or the first one of the page. */
function refocus(command) {
  const all = [...document.querySelectorAll('[data-command]')];
  const target = $(command) || document.querySelector('.next') || all.find(b => b.dataset.command === command) || all[0] || $('undo');
  target.focus({preventScroll: true});
  target.scrollIntoView({block: 'nearest'});
}

function tools() {
  const low = first(play), done = play.lines.slice(low, play.at).filter(l => !isComment(l)).length, all = play.lines.slice(low).filter(l => !isComment(l)).length;
  $('undo').disabled = play.at <= low;
  $('redo').disabled = play.at >= play.lines.length;
  $('slider').max = all; $('slider').value = done; $('slider').disabled = all === 0;
  $('where').textContent = `${done} / ${all}`;
  $('plays').value = PLAYS.indexOf(PLAYS.find(p => p.lesson === play.lesson && p.title === play.title) || lesson(play).free);
  $('lesson').textContent = heading(lesson(play).name);
}

function diagram(from) {
  view.fold = false;
  view.cursor = N - 1;
  layout();
  $('scroll').scrollTop = height;
  draw();
  const state = stateAfter(N - 1), withLog = NODES.filter(n => (state[n] || {}).log);
  $('logs').innerHTML = withLog.length ? logs(state, from > 0 ? stateAfter(from - 1) : {}, withLog) : '';
}
const count = () => {};

/* Says what the last command has caused. */
function news(from) {
  const texts = play.at > first(play) ? EV.slice(from).flatMap(whatHappened) : [];
  $('news').classList.toggle('failed', Boolean(notice));
  $('news').setAttribute('aria-live', current.scene ? 'off' : 'polite'); // the guide says it, too
  $('news').textContent = [notice, ...texts.slice(0, 6), texts.length > 6 ? `And ${texts.length - 6} more events` : ''].filter(Boolean).map(text => text.replace(/\.?$/, '.')).join(' ');
}

function whatHappened(e) {
  if (e.k === 'say') return [];
  const sent = {};
  for (const o of e.out || []) (sent[MSG[o].type] ||= []).push(MSG[o].to);
  const sends = Object.keys(sent).map(type => `${e.n} sends ${type} to ${sent[type].join(' and ')}`);
  return [...(e.k === 'synced' ? [] : e.k === 'call' ? [`${e.n}: ${e.l}`] : [sentence(e).replace('is woken by its timer', 'notices that its timer has expired')]), ...(e.notes || []).map(note => `${e.n} ${note}`), ...sends];
}

function theme(t) { view.theme = t; document.documentElement.dataset.theme = t; }
const undo = () => then(() => { notice = ''; return play.at > first(play) ? goTo(back()) : undefined; });
const redo = () => then(() => { notice = ''; return play.at < play.lines.length ? goTo(forward()) : undefined; });
function help() {
  $('commands').replaceChildren(...Object.entries(lesson(play).commands).flatMap(([usage, meaning]) => [el('dt', {}, usage), el('dd', {}, ...paragraphs(meaning))]));
  $('keys').showModal();
}
const flip = () => theme(view.theme === 'dark' ? 'light' : 'dark');
const toMarked = () => { const marked = document.querySelector('.next') || document.querySelector('[data-command]'); if (marked) { marked.focus(); marked.scrollIntoView({block: 'nearest'}); } };
const KEYS = {u: undo, r: redo, d: flip, n: toMarked, '?': help};

document.addEventListener('click', e => {
  const command = e.target.closest('[data-command]'), row = e.target.closest('[data-p]');
  if (command) then(() => act(command.dataset.command));
  else if (e.target.id === 'ahead') redo();
  else if (e.target.id === 'again') then(() => goTo(current.scene.began));
  else if (e.target.dataset.play) then(() => start(PLAYS[e.target.dataset.play]));
  else if (e.target.id === 'solve') then(() => start({...lesson(play).free, bug: play.bug, at: lesson(play).free.lines.length, lines: [...lesson(play).free.lines, ...bugOf(play).commands]}));
  else if (row) { view.cursor = +row.dataset.p; draw(); $('news').textContent = sentence(EV[view.cursor]); }
});
document.addEventListener('keydown', e => {
  if (e.ctrlKey || e.metaKey || e.altKey || /^(INPUT|SELECT|TEXTAREA)$/.test(e.target.tagName) || document.querySelector('dialog[open]')) return;
  if (KEYS[e.key]) { e.preventDefault(); KEYS[e.key](); }
});
$('plays').onchange = () => then(() => start(PLAYS[$('plays').value]));
$('settings').onchange = e => e.target.id === 'seed' || then(() => start({...ofSize(lesson(play).free, $('size')?.value), bug: $('bug')?.value || ''}));
$('settings').onsubmit = e => { e.preventDefault(); then(() => random({...play, seed: $('seed').value})); };
$('undo').onclick = undo; $('redo').onclick = redo; $('theme').onclick = flip; $('help').onclick = help;
$('slider').oninput = () => then(() => {
  let at = first(play);
  for (let left = +$('slider').value; left > 0 && at < play.lines.length; at++) if (!isComment(play.lines[at])) left--;
  return goTo(at);
});
$('copy').onclick = () => { $('text').value = `# ${play.title}\n${current.script}`; $('clipboard').textContent = 'Copy'; $('script').showModal(); $('text').select(); };
$('clipboard').onclick = async () => {
  try { await navigator.clipboard.writeText($('text').value); $('clipboard').textContent = 'Copied'; }
  catch (refused) { $('text').select(); $('clipboard').textContent = 'Press Ctrl+C'; }
};
$('typed').onsubmit = e => { e.preventDefault(); $('keys').close(); then(() => act($('command').value.trim())); };
$('scroll').onscroll = () => requestAnimationFrame(() => draw());
addEventListener('resize', () => { if (current) { prepare(); layout(); draw(); } });

{
  const dark = matchMedia('(prefers-color-scheme: dark)');
  theme(dark.matches ? 'dark' : 'light');
  dark.addEventListener('change', e => theme(e.matches ? 'dark' : 'light'));
  $('copy').hidden = P.home !== 'LAB';
  $('about').textContent = P.about;
  $('plays').append(...P.lessons.map(l => el('optgroup', {label: heading(l.name)}, PLAYS.filter(p => p.lesson === l.name).map(p => el('option', {value: PLAYS.indexOf(p)}, p.title)))));
}
if (!inFrame) {
  const saved = JSON.parse(sessionStorage.getItem(KEY)), link = linked();
  if (saved && linkTo(saved) === (location.hash || '#')) play = saved;
  then(() => play ? goTo(play.at) : start(P.start));
  if (!play && link) then(() => random(link));
  addEventListener('hashchange', () => { const to = linked(); if (to) then(() => random(to)); });
}
