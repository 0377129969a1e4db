/* ---- the diagram ---- */
/* In a story, `view.moves` holds the first event of each move, and the rows show the number of their move. */
const view = {moves: undefined, cursor: 0, fold: true, past: -1, filter: '', hidden: new Set(), predict: false, theme: '', bare: false};
let rows = [], yOf = [], height = 0, laneX = {}, laneW = 100, width = 600, shown = [];
/* The left edges of the columns with texts, in pixels. All arrows are left of these columns, so no arrow crosses a text. */
let columns = {names: 0, labels: 0, clients: 0};
const NARROW = 600;                                        // in pixels. A narrower diagram omits the time and the senders of messages
const MIN_LABELS = 200;                                    // in pixels. The column of the clients is omitted if it would leave less for the labels

function matches(e, terms) {
  const m = e.m !== undefined ? MSG[e.m] : null;
  const types = [m, ...(e.out || []).map(o => MSG[o])].filter(Boolean).map(x => x.type.toLowerCase());
  return terms.every(t => {
    const w = t.match(/^(type|node|kind|rule|changed):(.*)$/i), c = t.match(/^term([<>=])(\d+)$/i);
    if (c) {
      const term = m ? +m.f.term : e.n ? lifeAt(e.n, place.get(e.i))[2] : topTerm(place.get(e.i));
      return c[1] === '>' ? term > +c[2] : c[1] === '<' ? term < +c[2] : term === +c[2];
    }
    if (!w) return [e.l, e.k, e.n, m && m.l, ...(e.notes || [])].join(' ').toLowerCase().includes(t.toLowerCase());
    const v = w[2].toLowerCase();
    switch (w[1].toLowerCase()) {
      case 'type': return types.some(x => x.startsWith(v));
      case 'node': return e.n.toLowerCase() === v || Boolean(m && m.from.toLowerCase() === v);
      case 'kind': return e.k === v;
      case 'rule': return (e.rules || []).some(r => r.toLowerCase().startsWith(v));
      default: return Object.keys(e.d || {}).some(f => f.toLowerCase().startsWith(v));
    }
  });
}

function causalPast(p) {
  const seen = new Set([p]), todo = [p];
  while (todo.length) for (const q of past[todo.pop()]) if (!seen.has(q)) { seen.add(q); todo.push(q); }
  return seen;
}

function wrap(text, characters) {
  const lines = [''], most = Math.max(4, Math.floor(characters));
  for (let word of text.split(' ')) {
    const z = lines.length - 1;
    if (!lines[z]) lines[z] = word; else if (lines[z].length + word.length + 1 > most) lines.push(word); else lines[z] += ' ' + word;
    for (let last = lines.length - 1; lines[last].length > most; last++) { lines.push(lines[last].slice(most)); lines[last] = lines[last].slice(0, most); }
  }
  return lines;
}

/* Shortens long values in the middle, and very long labels at the end. The panel of the step shows the whole text. */
const short = text => text.replace(/\S{49,}/g, word => word.slice(0, 30) + '…' + word.slice(-10));
const clip = lines => lines.length > LINES ? [...lines.slice(0, LINES - 1), lines[LINES - 1].slice(0, -1) + '…'] : lines;

/* Returns the text beside an event: the message that it processes, and the result. */
function labelLines(e) {
  const room = columns.clients - columns.labels - 10;
  const message = e.m !== undefined ? MSG[e.m].l : '';
  const text = message + (message && e.l ? ': ' : '') + short(e.l);
  return clip(wrap(text || (e.out ? 'sends ' + MSG[e.out[0]].l : ''), room / CHAR));
}

/* Divides the width among the steps, the lanes, the texts and the calls of clients. */
function placeColumns() {
  shown = NODES.filter(n => !view.hidden.has(n));
  width = Math.max(300, $('scroll').clientWidth || 700);
  const narrow = width < NARROW, lanes = narrow ? 36 : GUTTER, gaps = shown.length - 1;
  laneW = Math.max(26, Math.min(110, width * (narrow ? .22 : .27) / Math.max(1, gaps)));
  laneX = Object.fromEntries(shown.map((n, i) => [n, lanes + PAD + i * laneW]));
  const names = lanes + 2 * PAD + gaps * laneW, longest = Math.max(...NODES.map(n => n.length));
  const labels = names + (narrow ? longest + 1 : 2 * longest + 5) * CHAR, clients = width - D.geo.client;
  columns = {names, labels, clients: D.op.length && clients - labels >= MIN_LABELS ? clients : width};
}

/* Computes the positions of all events: a row for each event and a lane for each server, as in a figure. */
function layout() {
  placeColumns();
  const terms = view.filter.trim().split(/\s+/).filter(Boolean);
  const only = view.past >= 0 ? causalPast(view.past) : null;
  rows = []; yOf = []; height = 6;
  let pill = null;
  EV.forEach((e, p) => {
    const world = !e.n && (e.k === 'fault' || e.k === 'say');
    let visible = !(view.predict && p > view.cursor);
    if (e.n && view.hidden.has(e.n)) visible = false;
    if (only && !only.has(p) && !(world && p <= view.past)) visible = false;
    if (terms.length && !matches(e, terms)) visible = false;
    if (view.predict && p > view.cursor) { yOf[p] = height; return; }
    if (visible && !(view.fold && e.q && p !== view.cursor && p !== BAD)) {
      const say = e.k === 'say', lines = say ? wrap(e.l, (columns.clients - columns.names - 20) / SAYCHAR) : labelLines(e);
      rows.push({p, y: height, h: say ? lines.length * SAY + 10 : ROW + (lines.length - 1) * LINE, say, lines});
      pill = null;
    } else if (visible || !terms.length && !only && !(e.n && view.hidden.has(e.n))) {
      if (!pill) { pill = {p, pill: 0, y: height, h: ROW}; rows.push(pill); } else { yOf[p] = pill.y + ROW / 2; pill.pill++; pill.to = p; return; }
      pill.pill++; pill.to = p;
    } else { yOf[p] = height; return; }
    const r = rows[rows.length - 1];
    yOf[p] = r.y + (r.say ? r.h / 2 : ROW / 2);
    height += r.h;
  });
  for (const r of rows) {
    const lines = r.pill === 1 ? labelLines(EV[r.p]) : [];
    if (lines.length === 1) { delete r.pill; r.lines = lines; }  // hiding a single step of one line would save no space
  }
  if (view.predict && view.cursor < N - 1) { rows.push({p: view.cursor, predict: true, y: height, h: ROW * 2}); height += ROW * 2; }
  height += 10;
  $('tall').style.height = height + 'px';
  heads();
  count();
  draw();
}

const fit = (text, px) => { const n = Math.floor(px / CHAR); return text.length > n ? text.slice(0, Math.max(1, n - 1)) + '…' : text; };
const drawnRow = p => rowOf.get(p);
let rowOf = new Map();

function heads() {
  rowOf = new Map(rows.filter(r => !r.pill && !r.predict).map(r => [r.p, r]));
  let out = `<svg class="diagram" width="${width}" height="28">`;
  out += `<text class="dim" x="6" y="18">${view.moves ? 'move' : 'event'}</text>`;
  if (width >= NARROW) out += `<text class="dim" x="${GUTTER - 8}" y="18" text-anchor="end">ms</text>`;
  shown.forEach(n => out += `<text class="head headbtn" data-n="${esc(n)}" x="${laneX[n]}" y="18" text-anchor="middle">${esc(n)}<title>hide ${esc(n)}</title></text>`);
  if (columns.clients < width) out += `<text class="head" x="${columns.clients + 6}" y="18">clients</text>`;
  if (view.hidden.size) out += `<text class="headbtn dim" data-n="*" x="${columns.names}" y="18">show ${view.hidden.size} hidden</text>`;
  $('heads').innerHTML = out + '</svg>';
}

function draw(all) {
  const top = all ? 0 : $('scroll').scrollTop - 300, end = all ? height : $('scroll').scrollTop + $('scroll').clientHeight + 300;
  const y0 = Math.max(0, top), y1 = Math.min(height, end);
  const win = $('win');
  win.setAttribute('width', width); win.setAttribute('height', Math.max(1, y1 - y0));
  win.setAttribute('viewBox', `0 ${y0} ${width} ${Math.max(1, y1 - y0)}`);
  win.style.top = y0 + 'px';
  win.innerHTML = svgOf(y0, y1, true);
}

function svgOf(y0, y1, live) {
  const inWin = (a, b) => a <= y1 && b >= y0;
  const out = ['<defs><pattern id="hatch" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><line class="hatchline" x1="0" y1="0" x2="0" y2="7"/></pattern></defs>'];
  const vis = rows.filter(r => inWin(r.y, r.y + r.h));
  for (const r of vis) {
    if (live && !r.pill && !r.predict && (r.p === view.cursor || r.p === BAD)) out.push(`<rect class="${r.p === view.cursor ? 'cursor ' : ''}${r.p === BAD ? 'badrow' : ''}" x="1" y="${r.y + 1}" width="${width - 2}" height="${r.h - 2}" rx="4"/>`);
    if (live) out.push(`<rect class="hit" data-p="${r.p}" ${r.pill ? `data-to="${r.to}"` : ''} x="0" y="${r.y}" width="${width}" height="${r.h}"/>`);
  }
  for (const f of D.fault) {
    const a = yOf[at(f.from)], b = f.to < 0 ? height : yOf[at(f.to)];
    if (a === undefined || b === undefined || !inWin(a, b)) continue;
    const lanes = shown.filter(n => !f.nodes.length || f.nodes.includes(n));
    for (const n of lanes) out.push(`<rect class="band" x="${laneX[n] - 14}" y="${a}" width="28" height="${Math.max(2, b - a)}"><title>${esc(f.kind + ' ' + f.text)}</title></rect>`);
  }
  for (const n of shown) lane(out, n, y0, y1, inWin);
  if (!view.bare && columns.clients < width) clients(out, inWin);
  for (const m of LIVE) arrows(out, m, inWin);
  for (const r of vis) if (view.bare) mark(out, EV[r.p], r.y + ROW / 2 + 4); else rowText(out, r);
  return out.join('');
}

function lane(out, n, y0, y1, inWin) {
  const x = laneX[n], ls = life[n].filter(l => !view.predict || l[0] <= view.cursor), stop = view.predict ? yOf[view.cursor] + ROW : height;
  ls.forEach((l, k) => {
    const a = l[0] === 0 && k === 0 ? 0 : yOf[l[0]], b = k + 1 < ls.length ? yOf[ls[k + 1][0]] : stop;
    if (b <= a || !inWin(a, b)) return;
    const kind = l[1] === 'down' ? 'down' : `${l[1]} s${l[2] % 8}`;
    out.push(`<line class="lane ${esc(kind)}" x1="${x}" y1="${Math.max(a, y0 - 40)}" x2="${x}" y2="${Math.min(b, y1 + 40)}"><title>${esc(n)}: ${l[1] === 'down' ? 'down' : esc(l[1].toLowerCase()) + ' in term ' + l[2]}</title></line>`);
  });
}

/* Draws the calls of clients. Calls that overlap are drawn side by side, and their texts are right of all of them. A call without an answer has a dotted line. */
function clients(out, inWin) {
  const left = columns.clients + 14, bars = [], busy = [];
  for (const o of D.op) {
    const p = at(o.call), a = yOf[p], b = o.known ? yOf[at(o.ret)] : a + ROW * 3;
    if (p === undefined || a === undefined || view.predict && p > view.cursor) continue;
    let k = 0;
    while (k < 5 && busy[k] > a) k++;
    busy[k] = Math.max(b, a + 8);
    if (inWin(a - ROW, b + ROW)) bars.push({ o, k, a, b: Math.max(a + 4, Math.min(b, height - 8)), hint: `<title>${esc(o.client + ': ' + o.text)}</title>` });
  }
  for (const { o, k, a, b, hint } of bars)
    out.push(`<line class="op${o.known ? '' : ' open'}" x1="${left + k * 11}" y1="${a}" x2="${left + k * 11}" y2="${b}">${hint}</line>`);
  let lastText = -99;
  for (const { o, a, hint } of bars) {
    if (a - lastText <= 14) continue;
    const x = left + 12 + 11 * Math.max(...bars.filter(bar => bar.a <= a + 8 && bar.b >= a - 8).map(bar => bar.k));
    const lines = clip(wrap(short(o.text), (width - x - 4) / CHAR));
    out.push(`<text x="${x}" y="${a + 4}">${textLines(lines, x, '', 0)}${hint}</text>`);
    lastText = a + (lines.length - 1) * LINE;
  }
}

function arrows(out, m, inWin) {
  const xa = laneX[m.from], xb = laneX[m.to], s = drawnRow(m.s);
  if (xa === undefined || xb === undefined) return;
  const ends = m.r.filter(p => !view.predict || p <= view.cursor);
  for (const p of ends) {
    const r = drawnRow(p);
    if (!s && !r || m.s < 0) continue;
    const a = yOf[m.s], b = yOf[p];
    if (!inWin(Math.min(a, b), Math.max(a, b))) continue;
    arrow(out, m, xa, a, xb, b, !s || !r);
  }
  if (!s || !inWin(s.y, s.y + ROW * 2)) return;
  if (m.lost || !ends.length && m.r.length === m.recv.length) {
    const a = yOf[m.s], sign = xb > xa ? 1 : -1, far = Math.abs(xb - xa) > laneW + 1;
    const x = xa + sign * laneW / 2, y = a + ROW * (far ? .25 : .55);
    out.push(`<path class="msg ${m.c} lost" d="M${xa + sign * 8} ${a}L${x} ${y}"/>`);
    out.push(m.lost ? `<path class="cross" d="M${x - 5} ${y - 5}l10 10m0 -10l-10 10"><title>${esc(m.l)}: ${esc(m.lost)}</title></path>` : `<circle class="dot" cx="${x}" cy="${y}" r="3"><title>${esc(m.l)}: still in flight</title></circle>`);
  }
}

function arrow(out, m, xa, a, xb, b, faint) {
  const sign = xb > xa ? 1 : -1, x1 = xa + sign * 8, x2 = xb - sign * 7;
  const len = Math.hypot(x2 - x1, b - a) || 1, ux = (x2 - x1) / len, uy = (b - a) / len, bx = x2 - ux * 9, by = b - uy * 9;
  const r = v => Math.round(v * 10) / 10;
  out.push(`<path class="msg ${m.c}${faint ? ' faint' : ''}" data-m="${m.id}" d="M${r(x1)} ${r(a)}L${r(bx)} ${r(by)}"><title>${esc(m.type + ' ' + m.from + ' → ' + m.to)}</title></path>`);
  if (m.r.length > 1) out.push(`<path class="msg ${m.c}" d="M${r(x1 + uy * 4)} ${r(a - ux * 4)}L${r(bx + uy * 4)} ${r(by - ux * 4)}"/>`);
  out.push(`<path class="head-m f-${m.c}" d="M${r(x2)} ${r(b)}L${r(bx - uy * 4)} ${r(by + ux * 4)}L${r(bx + uy * 4)} ${r(by - ux * 4)}Z"/>`);
}

function rowText(out, r) {
  const e = EV[r.p], y = r.y + ROW / 2 + 4, {names, labels} = columns, room = columns.clients - names;
  if (r.predict) { out.push(`<text class="say" x="${names}" y="${y}">${textLines(['What happens next?', 'Press ▶ to see it.'], names, '', 0)}</text>`); return; }
  if (r.pill) {
    out.push(`<rect class="pill" x="${names - 6}" y="${r.y + 3}" width="${room}" height="${ROW - 6}" rx="8" pointer-events="none"/><text class="dim" x="${names}" y="${y}" pointer-events="none">⋯ ${r.pill} quiet event${r.pill > 1 ? 's' : ''}</text>`);
    return;
  }
  if (r.say) {
    out.push(`<rect class="saybox" x="${names - 6}" y="${r.y + 2}" width="${room}" height="${r.h - 4}" rx="5" pointer-events="none"/>`);
    r.lines.forEach((l, k) => out.push(`<text class="say" x="${names}" y="${r.y + 17 + k * SAY}" pointer-events="none">${esc(l)}</text>`));
    return;
  }
  const prev = EV[r.p - 1], ms = (e.t).toFixed(D.decimals);
  out.push(`<text class="dim" x="6" y="${y}" pointer-events="none">${view.moves ? view.moves.findLastIndex(first => first <= e.i) + 1 : e.i}</text>`);
  if (width >= NARROW && (!prev || prev.t !== e.t)) out.push(`<text class="dim" x="${GUTTER - 8}" y="${y}" text-anchor="end" pointer-events="none">${ms}</text>`);
  if (!e.n) { out.push(`<text class="fault" x="${names}" y="${y}" pointer-events="none">⚡ ${textLines(r.lines, labels, '', 0)}</text>`); return; }
  const x = laneX[e.n];
  if (x === undefined) return;
  mark(out, e, y);
  if (e.disk) out.push(`<path class="msg oth disk" d="M${x - 13} ${y - 8}v8m-3 -3l3 3l3 -3" pointer-events="none"/>`);
  const m = e.m !== undefined ? MSG[e.m] : null, style = m ? 'f-' + m.c : down(e) && e.k !== 'start' ? 'fault' : '';
  const whole = (m ? m.type + ' from ' + m.from + ' ' : '') + e.l;
  out.push(`<text x="${names}" y="${y}" pointer-events="none"><tspan font-weight="700">${esc(e.n)}</tspan>${m && width >= NARROW ? `<tspan class="dim"> ← ${esc(m.from)}</tspan>` : ''}</text>`);
  out.push(`<text x="${labels}" y="${y}" pointer-events="none">${textLines(r.lines, labels, style, m ? m.l.length : e.l.length)}<title>${esc(whole)}</title></text>`);
}

/* Draws the symbol of an event on its lane. With `view.bare`, the diagram has only these symbols and no texts. */
function mark(out, e, y) {
  const x = laneX[e.n];
  if (x === undefined) return;
  if (e.k === 'crash' || e.k === 'stop') out.push(`<circle class="dot" cx="${x}" cy="${y - 4}" r="7"/><path class="cross" d="M${x - 4} ${y - 8}l8 8m0 -8l-8 8" pointer-events="none"/>`);
  else if (e.k === 'fault') out.push(`<text class="fault" x="${x - 6}" y="${y}" pointer-events="none">⚡</text>`);
  else out.push(`<circle class="dot ${e.k}" cx="${x}" cy="${y - 4}" r="${e.k === 'recv' ? 3.4 : 4}" pointer-events="none"/>`);
}

/* Returns the lines of a label as SVG. The first `styled` characters get the class `style`. */
function textLines(lines, x, style, styled) {
  let out = '', left = styled;
  lines.forEach((line, k) => {
    const n = Math.max(0, Math.min(left, line.length));
    out += `<tspan x="${x}"${k ? ` dy="${LINE}"` : ''}><tspan class="${style}">${esc(line.slice(0, n))}</tspan>${esc(line.slice(n))}</tspan>`;
    left -= line.length + 1;
  });
  return out;
}
