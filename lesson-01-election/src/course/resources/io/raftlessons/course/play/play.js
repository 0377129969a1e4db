/* ---- the play: a list of commands. The first `play.at` lines are played, and Redo plays the others ---- */
const P = JSON.parse($('data').textContent), KEY = 'raft-in-five-lessons:play' + location.search;
const inPage = P.home === 'FILE', inFrame = P.home === 'FRAME';
let framedLesson = '';                                     // in a frame, the lesson that all requests name
let play, current = null, notice = '', queue = Promise.resolve();

const isComment = line => line.startsWith('#');
const lesson = p => P.lessons.find(l => l.name === p.lesson);
/* Returns how many lines stay when the user undoes everything. */
const first = p => p.scene >= 0 ? lesson(p).scenes[p.scene].lines.length : p.lines.findIndex(line => line.startsWith('cluster ')) + 1;

/* Keeps the play for a reload of this tab. The page also works if the browser blocks its storage or the storage is full. */
const tabStorage = {
  read() { try { return JSON.parse(sessionStorage.getItem(KEY)); } catch { return null; } },
  write(value) { try { sessionStorage.setItem(KEY, JSON.stringify(value)); } catch { /* a reload then starts a new play */ } }};

/* Sends lines to the servers, and returns the answer. The servers run in this page, in its parent page, or in ./lab play. */
async function ask(play, lines) {
  const request = [`${framedLesson || play.lesson} ${play.scene} ${play.bug || ''}`, ...lines].join('\n');
  try {
    if (P.home !== 'LAB') return JSON.parse(await answer(request));
    const reply = await fetch('/play' + location.search, {method: 'POST', body: request});
    return reply.ok ? await reply.json() : {refused: await reply.text()};
  } catch (failure) {
    return {refused: P.home !== 'LAB' ? String(failure?.message || failure) : 'There is no answer. Is ./lab play still running in the terminal?'};
  }
}

/* Asks for the result of some lines. A scene does not describe what happens while time runs, so a run leaves the scene. */
const resultOf = lines => ask({...play, scene: clock.running ? 'live' : lines.some(runMillis) ? 'free' : play.scene}, lines);

/* Runs one action after the other, so that a fast click waits for the result of the previous click. */
const then = action => queue = queue.then(action).catch(reportError);

/* Shows the play after its first `at` lines, or before the first line that cannot be played. */
async function goTo(at, alreadyPlayed = current && at === play.at) {
  stopClock();
  const lines = play.lines.slice(0, at);
  if (!alreadyPlayed) await replayInParts(lines);
  const result = await resultOf(lines);
  if (result.refused) return fail(result.refused);
  if (result.stop && result.stop.line > 0) {
    notice = `The play stops at "${play.lines[result.stop.line]}": ${result.stop.reason}`;
    return goTo(result.stop.line, false);
  }
  play.at = result.broken ? result.events.length : at;     // no line after the broken rule is played
  show(result);
}

async function act(command) {
  notice = '';
  if (clock.running) await catchUp();
  if (notice || current?.broken) return;
  if (command === ahead() && !clock.running) return goTo(forward(), true);
  return playLines([...play.lines.slice(0, play.at), command]);
}

/* Replaces the lines of the play, unless the servers refuse the last of the new lines. */
async function playLines(lines) {
  const result = await resultOf(lines), command = lines.at(-1);
  if (result.refused) return fail(result.refused);
  if (result.stop) return fail(`${runMillis(command) ? 'Time cannot run on' : `"${command}" is not possible`}: ${result.stop.reason}`);
  if (play.at < play.deviatesAfter) play.deviatesAfter = 0; // the user leaves the script before its failure
  play.lines = lines;
  play.at = lines.length;
  play.follows = false;
  play.seed = '';                                          // the address no longer leads to this play
  return result.broken && clock.running ? goTo(play.at) : show(result);
}

function fail(why) {
  stopClock();
  notice = why;
  if (current) show(current); else $('notice').textContent = why;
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

/* Returns the next command if the user steps through a script or a random play, or else ''. */
const ahead = () => play.follows && play.lines.slice(play.at).find(line => !isComment(line)) || '';

/* Starts a play. The comments of a script use the technical names of messages, so the page does too. */
async function start(chosen) {
  stopClock();
  current = null;
  play = {bug: '', seed: '', follows: true, technical: chosen.lines.some(isComment) || Boolean(chosen.deviation), at: chosen.deviatesAfter || chosen.lines.length, ...chosen};
  notice = '';
  await goTo(play.at);
  if (play.watch && !stillPictures.matches) run();
}

/* Starts the random play of a seed. The page shows the step that breaks a rule, or else the beginning. */
async function random({lesson: name, seed, bug, size}) {
  const usual = !size || +size === serversOf(lesson({lesson: name}).free).length;
  const chosen = await ask({lesson: name, scene: 'seed', bug}, usual ? [seed] : [seed, size]);
  if (chosen.refused) return fail(chosen.refused);
  await start({...chosen, lesson: name, seed, bug, size: usual ? '' : size});
  if (current && !current.broken) await goTo(lesson(play).free.lines.length);
}

/* Shows a play in a frame. Without an argument, shows the first play of the lesson. */
function openPlay(chosen = P.start) {
  return then(() => {
    framedLesson = chosen.lesson;
    const opening = {...chosen, lesson: P.lessons[0].name};
    fillMenu(opening);
    return start(opening);
  });
}
