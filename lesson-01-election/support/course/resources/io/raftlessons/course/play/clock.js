/* ---- running time ----
 * Time is a step of the play like any other: the line "run 400" lets the servers run for 400 ms.
 * The servers are never ahead of the picture. The picture moves on by itself, and asks them to
 * catch up when something is due. So a click always meets the state that the user sees. */
const clock = {
  running: false,
  shown: 0,                                                // the time in the picture, in microseconds of the servers
  frame: 0,                                                // the id of the requested animation frame
  asking: false};                                          // whether the servers are catching up
const LONGEST_FRAME = 100;                                 // in real milliseconds. A hidden tab has no frames, and its time must not count
const BETWEEN_REQUESTS = 60, LONGEST_LEAD = 200;           // in real milliseconds
const REPLAY_PART = 2000;                                  // in milliseconds of the servers

const runMillis = line => +(/^run (\d+)$/.exec(line || '') || [0, 0])[1];
const hasRun = (p, at = p.at) => p.lines.slice(0, at).some(runMillis);
const micros = realMillis => realMillis * 1000 / $('speed').value;

function startClock() {
  if (clock.running || !current || current.broken) return;
  clock.running = true;
  clock.shown = current.time.now;
  let last;
  const frame = time => {
    const hidden = document.hidden || !$('picture').clientWidth;
    if (last !== undefined && !hidden) advance(Math.min(time - last, LONGEST_FRAME));
    last = time;
    clock.frame = requestAnimationFrame(frame);
  };
  clock.frame = requestAnimationFrame(frame);
}

function stopClock() {
  clock.running = false;
  cancelAnimationFrame(clock.frame);
}

/* Moves the picture on. If the servers are slow, it waits for them. */
function advance(realMillis) {
  const {now, next} = current.time;
  const due = now + 1000 * Math.ceil(clamp(next + 1 - now, micros(BETWEEN_REQUESTS), micros(1000)) / 1000);
  clock.shown = Math.min(Math.max(clock.shown, now) + micros(realMillis), due + micros(LONGEST_LEAD));
  if (clock.shown >= due && !clock.asking) {
    clock.asking = true;
    then(async () => { clock.asking = false; if (clock.running) await catchUp(); });
  }
  paint(clock.shown);
}

/* Lets the servers run up to the time in the picture. A run that follows a run makes its line longer. */
async function catchUp() {
  const millis = Math.floor((clock.shown - current.time.now) / 1000), before = runMillis(play.lines[play.at - 1]);
  if (millis > 0) await playLines([...play.lines.slice(0, play.at - (before ? 1 : 0)), `run ${before + millis}`]);
}

/* Stops the time, and shows everything that the user can do by hand. */
async function pause() {
  if (!clock.running) return;
  await catchUp();
  stopClock();
  if (!notice) await goTo(play.at); else show(current);
}

function run() {
  notice = '';
  startClock();
  if (current) show(current);
}

/* Plays long runs in parts, because the page would freeze, and slow servers would seem to hang. The servers continue where the last part has ended. */
async function replayInParts(lines) {
  const all = lines.reduce((sum, line) => sum + runMillis(line), 0);
  let done = 0, next = REPLAY_PART;
  for (const [i, line] of lines.entries()) {
    for (; next < done + runMillis(line) && all > 2 * REPLAY_PART; next += REPLAY_PART) {
      $('run').textContent = `Replaying ${Math.round(100 * next / all)} %`;
      await new Promise(resume => setTimeout(resume));
      const part = await ask({...play, scene: 'live'}, next > done ? [...lines.slice(0, i), `run ${next - done}`] : lines.slice(0, i));
      if (part.refused || part.stop || part.broken) return; // the request for all lines reports it
    }
    done += runMillis(line);
  }
}
