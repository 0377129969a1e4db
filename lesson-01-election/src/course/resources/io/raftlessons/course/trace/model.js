'use strict';
const $ = id => document.getElementById(id);
const esc = s => String(s).replace(/[&<>"]/g, c => ({'&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;'})[c]);
const down = e => e.k === 'crash' || e.k === 'stop' || e.k === 'start';

/* ---- the model: servers, messages and causes ---- */
let D, EV, MSG, NODES, N;
let UNIT;                                                  // the meaning of the colours and of the numbers in the logs: 'term' or 'segment'
let ROW, LINE, LINES, GUTTER, CHAR, SAY, SAYCHAR, PAD;      // sizes, in pixels
let place;                                                 // an event's number -> its index in EV
let LIVE;                                                  // the messages that the data contains
let life;                                                  // by server: [index, role, term] at each change of role or term
let past, effects;                                         // for each event, the indexes of the events that directly caused it, or that it caused
let BAD;                                                   // the index of the failed step, or -1
const at = i => { let p = place.get(i); while (p === undefined && i >= 0) p = place.get(--i); return p; };

/* Replaces the run that the page shows. */
function load(data) {
  D = data;
  ({row: ROW, line: LINE, lines: LINES, gutter: GUTTER, char: CHAR, say: SAY, sayChar: SAYCHAR, pad: PAD} = D.geo);
  EV = D.ev; MSG = D.msg; NODES = D.nodes; N = EV.length;
  UNIT = NODES.includes('raft') ? 'segment' : 'term';
  place = new Map(EV.map((e, p) => [e.i, p]));
  LIVE = Object.values(MSG).filter(Boolean);
  LIVE.forEach(m => { m.s = at(m.sent) ?? -1; m.r = m.recv.map(i => place.get(i)).filter(p => p !== undefined); });
  life = {}; past = [];
  const last = {}, now = {};
  NODES.forEach(n => { life[n] = []; now[n] = {}; });
  EV.forEach((e, p) => {
    past[p] = [];
    if (e.n) {
      if (last[e.n] !== undefined) past[p].push(last[e.n]);
      last[e.n] = p;
    }
    if (e.m !== undefined && MSG[e.m].s >= 0) past[p].push(MSG[e.m].s);
    const key = D.key.find(k => k.step === e.i);
    if (key) for (const n of NODES) note(n, p, {...key.state[n]});
    if (e.n && life[e.n]) {
      const s = down(e) ? {} : now[e.n];
      if (e.d) for (const f of ['role', 'currentTerm']) if (f in e.d) s[f] = e.d[f];
      note(e.n, p, {...s});
    }
  });
  function note(n, p, s) {
    now[n] = s;
    const l = life[n], role = s.role || 'down', term = +(s.currentTerm || 0), z = l[l.length - 1];
    if (!z || z[1] !== role || z[2] !== term) l.push([p, role, term]);
  }
  effects = EV.map(() => []);
  past.forEach((ps, p) => ps.forEach(q => effects[q].push(p)));
  BAD = D.verdict.ok ? -1 : at(D.verdict.step) ?? N - 1;
}

const lifeAt = (n, p) => { let z = [0, 'down', 0]; for (const l of life[n]) { if (l[0] > p) break; z = l; } return z; };
const topTerm = p => Math.max(0, ...NODES.map(n => lifeAt(n, p)[2]));

function stateAfter(p) {
  let state = {}, from = 0;
  for (const k of D.key) { const q = place.get(k.step); if (q !== undefined && q <= p) { state = structuredClone(k.state); from = q; } }
  for (let q = from; q <= p; q++) {
    const e = EV[q];
    if (!e.n) continue;
    if (down(e)) state[e.n] = {};
    const s = state[e.n] = state[e.n] || {};
    for (const f in e.d || {}) if (e.d[f] === '') delete s[f]; else s[f] = e.d[f];
  }
  return state;
}

const WHAT = {recv: 'receives', time: 'is woken by its timer', call: 'is called', synced: 'has written to disk', start: 'starts', crash: 'crashes', stop: 'stops', fault: '', say: ''};
function title(e) {
  const m = e.m !== undefined ? MSG[e.m] : null;
  return `${e.n || ''} ${m ? `receives ${m.type} from ${m.from}${m.f.term ? ', term ' + m.f.term : ''}` : WHAT[e.k]}`.trim();
}

const sentence = e => down(e) ? `${e.n} ${e.l}` : [title(e), e.l].filter(Boolean).join(': ');
