/* ---- running time ----
 * Time is a step of the play like any other: the line "run 400" lets the servers run for 400 ms.
 * The servers are never ahead of the picture. The picture advances with each animation frame, and
 * the servers catch up when a timer or a message is due. So a click applies to the state that the user sees. */
const clock = {
  running: false,
  shown: 0,                                                // the simulated time that the picture shows, in microseconds
  frame: 0,                                                // the id of the requested animation frame
  asking: false};                                          // whether the servers are catching up
const LONGEST_FRAME = 100;                                 // the most real milliseconds that one frame counts. A hidden tab has no frames, and its time must not count
const BETWEEN_REQUESTS = 60;                               // the minimum pause between two requests, in real milliseconds
const LONGEST_LEAD = 200;                                  // how far the picture may advance beyond a due request, in real milliseconds
const REPLAY_PART = 2000;                                  // the simulated milliseconds that one request of a replay covers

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

/* Advances the time of the picture. The picture waits for servers that are slow. */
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

/* Lets the servers run up to the time in the picture. Two consecutive runs become one line of the play. */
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

/* Plays a long run in parts, because one request would freeze the page or exceed its time limit. The servers continue where the last part has ended. */
async function replayInParts(lines) {
  const all = lines.reduce((sum, line) => sum + runMillis(line), 0);
  let done = 0, next = REPLAY_PART;
  for (const [i, line] of lines.entries()) {
    for (; next < done + runMillis(line) && all > 2 * REPLAY_PART; next += REPLAY_PART) {
      $('run').textContent = `Replaying ${Math.round(100 * next / all)} %`;
      await new Promise(resume => setTimeout(resume));
      const part = await ask({...play, scene: 'live'}, next > done ? [...lines.slice(0, i), `run ${next - done}`] : lines.slice(0, i));
      if (part.refused || part.stop || part.broken) return; // the caller requests all lines next, and reports the failure
    }
    done += runMillis(line);
  }
}
