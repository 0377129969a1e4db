/* Reads the state from a node. If that node fails, continues with another one. */

const SILENCE_MILLIS = 2000;
const PAUSE_MILLIS = 300;

/** The admin port that has sent this page. Behind a proxy, its URL may have a path. */
const HOME = location.origin + location.pathname.replace(/\/+$/, '');

const source = {
  /** The admin ports to try, and the position of the one in use. */
  urls: [HOME],
  at: 0,
  /** The admin token; it is only in memory. */
  token: '',
  /** How far the clock of the last state was ahead of this browser's, in milliseconds. */
  ahead: 0,
};

const headers = () => (source.token ? { authorization: 'Bearer ' + source.token } : {});

/** Returns the JSON of an answer. A proxy may answer with other text, and the result then has only a `message` about that. */
async function jsonOf(answer) {
  try {
    return { ok: answer.ok, body: await answer.json() };
  } catch {
    const message = `The answer of ${new URL(answer.url).origin} has the status ${answer.status}, and is incomplete or not from a node.`;
    return { ok: false, body: { message } };
  }
}

async function follow() {
  /** How many nodes have failed in a row without sending a state. */
  let failures = 0;
  for (;;) {
    const before = model.state;
    try {
      await read(source.urls[source.at]);
    } catch (failure) {
      if (failure.name !== 'AbortError' && !(failure instanceof TypeError)) showMessage(failure.message, true);
    }
    failures = model.state === before ? failures + 1 : 0;
    const members = model.state ? model.state.members.map(member => member.admin) : [];
    const used = source.urls[source.at];
    source.urls = [...new Set([...source.urls, ...members])];
    if (model.state && failures >= source.urls.length) {
      takeLoss(Date.now() + source.ahead);
      showAll();
    }
    source.at = (source.urls.indexOf(used) + 1) % source.urls.length;
    if (source.at === 0 || !model.state) await new Promise(done => setTimeout(done, PAUSE_MILLIS));
    if (!model.state?.isLost) $('source').textContent = 'connecting to ' + source.urls[source.at] + ' ...';
  }
}

/** Shows what a node sends, until the connection ends. */
async function read(url) {
  const stop = new AbortController();
  let timer = setTimeout(() => stop.abort(), SILENCE_MILLIS);
  try {
    const answer = await fetch(url + '/events', { headers: headers(), signal: stop.signal, cache: 'no-store' });
    if (answer.status === 401) {
      clearTimeout(timer);
      await askForToken();
      return;
    }
    if (!answer.ok) throw new Error((await jsonOf(answer)).body.message);
    const text = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let piece = await text.read(); !piece.done; piece = await text.read()) {
      clearTimeout(timer);
      timer = setTimeout(() => stop.abort(), SILENCE_MILLIS);
      const events = (rest + piece.value).split('\n\n');
      rest = events.pop();
      // As microtasks, so that the browser reports an error of the page, which is no reason to change the node.
      events.forEach(event => queueMicrotask(() => take(event)));
    }
  } finally {
    clearTimeout(timer);
    stop.abort();
  }
}

function take(event) {
  const [, kind, data] = /^event: (\w+)\ndata: (.*)$/s.exec(event);
  if (kind === 'history') {
    takeHistory(JSON.parse(data));
  } else {
    takeState(JSON.parse(data));
    source.ahead = model.state.at_ms - Date.now();
    showAll();
  }
}

/** Waits until the user has entered a token. */
function askForToken() {
  source.at--; // The same node is asked again.
  $('login').hidden = false;
  $('token').focus();
  return new Promise(done => {
    $('login').onsubmit = submitted => {
      submitted.preventDefault();
      source.token = $('token').value.trim();
      $('login').hidden = true;
      done();
    };
  });
}
