/* ---- what has happened: a sentence for each event, beside the lanes and arrows of the diagram ---- */
const LANE = 40;                                           // the distance between two lanes, in pixels
const REQUEST = /^(propose|read|append|transfer|add|remove|snapshot) (?!\d+:)/; // begins the label of a call from a client or an operator
let states = {};                                           // the fields of each server after the last event
let drawn = '';                                            // a key of the drawn events, so that an unchanged diagram is not drawn again

/* Returns the one name that a message has everywhere on the page. */
const nameOf = m => play.technical && !current.scene || !m.words ? m.label || m.l : m.words;
const inkOf = style => style === 'hb' ? 'var(--soft)' : `var(--${style})`;
const quoted = m => el('q', {style: `color: ${inkOf(m.c)}`}, nameOf(m));

/* Returns the colour of a server's term, or of its segment in lesson 5. The diagram uses the same colours. */
const colour = server => server.down || !server.fields.role ? 'var(--soft)' : `var(--t${+((states[server.id] || {}).currentTerm || 0) % 8})`;

function loadHistory(run) {
  load({...run, op: []});
  view.bare = true;
  states = N ? stateAfter(N - 1) : run.key[0].state;
  for (const fault of D.fault) fault.from = Math.max(fault.from, run.key[0].step);
}

/* Returns the parts of the sentence about an event. */
function told(e) {
  if (!e.n) return [e.k === 'say' ? e.l : e.l === 'heal' ? 'All links are repaired' : e.l.replace(/^cut (\S+) <> \*$/, '$1 is cut off from all').replace(/^cut (\S+) <> (\S+)$/, '$1 is cut off from $2')];
  const received = e.m === undefined ? undefined : MSG[e.m];
  const sent = (e.out || []).map(number => MSG[number]).filter((m, i, all) => all.findIndex(other => nameOf(other) === nameOf(m)) === i);
  const asked = e.k === 'call' && REQUEST.test(e.l), leads = lifeAt(e.n, place.get(e.i) - 1)[1] === 'LEADER';
  const cause = received ? ['gets ', quoted(received), ` from ${received.from}`]
    : e.k === 'synced' ? ['has written to disk' + (e.l.startsWith('on disk') ? e.l.slice('on disk'.length) : '')]
    : e.k === 'time' && !e.l.startsWith('starts') && !leads ? ['times out'] : [];
  const results = [e.l.startsWith('on disk') ? '' : (asked ? 'is asked to ' : '') + e.l, ...e.notes || []].filter(Boolean).map(text => [text]);
  if (sent.length) results.push(['sends ', sent.map((m, i) => [i ? ' and ' : '', quoted(m)])].flat(2));
  const parts = results.flatMap((result, i) => [i ? '; ' : !cause.length ? '' : result[0] === 'sends ' ? ' and ' : ': ', ...result]);
  return [el('b', {}, e.n), ' ', ...cause, ...parts.length || cause.length ? parts : ['has nothing to do']];
}

/* Draws the diagram. The sentences have a column of their own, so that no arrow crosses a text. */
function drawHistory(from) {
  const shows = [EV[0]?.i, EV.at(-1)?.i, LIVE.map(m => m.fate), $('scroll').clientWidth, NODES].join();
  if (clock.running && shows === drawn) return;
  drawn = shows;
  shown = NODES;
  laneW = Math.min(LANE, 140 / Math.max(1, NODES.length - 1));
  laneX = Object.fromEntries(NODES.map((n, i) => [n, 22 + i * laneW]));
  width = 44 + (NODES.length - 1) * laneW;
  $('events').style.setProperty('--lanes', width + 'px');
  $('events').replaceChildren(...EV.map((e, p) => el('li', {class: p === BAD ? 'bad' : e.k === 'say' ? 'say' : e.i >= from && !clock.running ? 'new' : undefined}, told(e))));
  rows = [...$('events').children].map((item, p) => ({p, y: item.offsetTop, h: item.offsetHeight}));
  rowOf = new Map(rows.map(row => [row.p, row]));
  yOf = rows.map(row => row.y + ROW / 2);
  height = $('events').offsetHeight;
  $('win').setAttribute('width', width);
  $('win').setAttribute('height', height);
  $('win').innerHTML = N ? svgOf(0, height, false) : '';
  update($('heads'), N ? NODES.map(n => el('b', {style: `left: ${laneX[n]}px`}, n)) : []);
  $('history').classList.toggle('empty', !N);
  showLegend();
  $('scroll').scrollTop = height;
}

/* Shows only those items of the legend whose symbols occur in the diagram. */
function showLegend() {
  const terms = new Set(NODES.flatMap(n => life[n].filter(stretch => stretch[1] !== 'down').map(stretch => stretch[2])).filter(Boolean));
  for (const item of $('legend').children) item.hidden = !(item.dataset.sign === 'terms' ? terms.size > 1 && UNIT === 'term' : $('win').querySelector(item.dataset.sign));
}

function drawLogs(from) {
  const crashed = Object.fromEntries(current.servers.filter(s => s.down && s.stored?.log).map(s => [s.id, {...s.stored, down: true}])), rows = {...states, ...crashed};
  const withLog = NODES.filter(n => (rows[n] || {}).log), before = EV.findIndex(e => e.i >= from) - 1;
  $('logs').innerHTML = withLog.some(n => rows[n].log !== '[]') ? logs(rows, {...clock.running || before < -1 ? states : before < 0 ? D.key[0].state : stateAfter(before), ...crashed}, withLog, current.commands) : '';
}
