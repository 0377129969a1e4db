/* ---- the panels beside the diagram, and the slider ---- */
load(JSON.parse($('data').textContent));

function left(state, before) {
  const e = EV[view.cursor], roles = {LEADER: '★ leader', CANDIDATE: '◆ candidate', FOLLOWER: 'follower'};
  let out = '<h2>State after event ' + e.i + '</h2><table class="state"><thead><tr><th>server<th>role<th>' + UNIT + '<th>vote<th>leader</tr></thead>';
  for (const n of NODES) {
    const s = state[n] || {}, b = before[n] || {}, c = f => s[f] !== b[f] ? ' class="chg"' : '';
    out += `<tr><th scope="row">${esc(n)}</th>` + (s.role ? `<td class="role${s.role !== b.role ? ' chg' : ''}" style="color:var(--t${s.currentTerm % 8})">${roles[s.role] || esc(s.role)}<td${c('currentTerm')}>${esc(s.currentTerm)}<td${c('votedFor')}>${esc(s.votedFor)}<td${c('leader')}>${esc(s.leader)}` : '<td colspan="4" class="soft">down') + '</tr>';
    const copies = Object.keys(s).filter(f => /^seg\d+$/.test(f));
    const extra = ['votes', 'preVotes', 'configuration', 'snapshot', 'chain', ...copies].filter(f => s[f]).map(f => `<span${c(f)}>${f} ${esc(s[f].replace(/^\d+:(?=\[)/, ''))}</span>`).join(' · ');
    if (extra) out += `<tr><td><td colspan="4" class="soft" style="border-top:0">${extra}</tr>`;
  }
  out += '</table>';
  const withLog = NODES.filter(n => (state[n] || {}).log);
  if (withLog.length) out += logs(state, before, withLog);
  const open = D.op.filter(o => at(o.call) <= view.cursor && (!o.known || at(o.ret) >= view.cursor - 1));
  if (open.length) out += '<h2>Clients</h2><table class="mono">' + open.slice(-8).map(o => `<tr title="${esc(o.text)}"><th scope="row">${esc(o.client)}<td>${esc(fit(o.known && at(o.ret) <= view.cursor ? o.text : o.text.replace(/ (=|->) .*/, ' …'), 90 * CHAR))}</tr>`).join('') + '</table>';
  $('left').innerHTML = out;
}

function right(state, before) {
  const e = EV[view.cursor], m = e.m !== undefined ? MSG[e.m] : null;
  let out = `<h2>#${e.i} · ${e.t.toFixed(D.decimals)} ms</h2>`;
  out += `<p><b>${esc(down(e) ? sentence(e) : title(e))}</b>${down(e) ? '' : esc((title(e) && e.l ? ': ' : '') + e.l)}</p>`;
  if (view.cursor === BAD) out += `<p class="said"><b>✗</b> ${esc(D.verdict.text)}</p>`;
  for (const x of e.notes || []) out += `<p class="mono">${esc(x)}</p>`;
  const changed = Object.keys(e.d || {}).filter(f => (before[e.n] || {})[f] !== (state[e.n] || {})[f]);
  if (changed.length) {
    out += '<h2>Changed fields</h2><table class="diff mono"><thead><tr><th>field<th>before<th>after</tr></thead>';
    for (const f of changed) out += `<tr><th scope="row">${esc(f)}<td>${esc((before[e.n] || {})[f] ?? '')}<td>${esc((state[e.n] || {})[f] ?? 'removed')}</tr>`;
    out += '</table>';
  } else if (e.n && !down(e) && e.k !== 'fault') out += '<p class="soft">No field changes.</p>';
  if (e.disk) out += `<h2>Written to disk</h2><p class="mono">${esc(e.disk)}</p>`;
  if (m) {
    out += `<h2>Received message</h2><table class="mono">`;
    for (const f in m.f) out += `<tr><th scope="row">${esc(f)}<td>${esc(m.f[f])}</tr>`;
    out += '</table>';
  }
  if (e.out && e.out.length) {
    out += '<h2>Sent messages</h2><ul class="chain">';
    for (const o of e.out) { const x = MSG[o]; out += link(x.r[0] ?? -1, `→ ${x.to} ${x.l}${x.lost ? ' ✗ ' + x.lost : x.r.length ? '' : ', still in flight'}`); }
    out += '</ul>';
  }
  const rules = (e.rules || []).map(r => `<span class="lamp" title="${esc(D.rules[r] || '')}">${r}${D.rules[r] ? ' <span class="soft">' + esc(D.rules[r]) + '</span>' : ''}</span>`);
  if (view.cursor === BAD && D.verdict.rule) rules.unshift(`<span class="lamp bad">${esc(D.verdict.rule)}</span>`);
  if (rules.length) out += '<h2>Rules that apply</h2>' + rules.map(r => `<div style="white-space:normal">${r}</div>`).join('');
  const chain = [];
  for (let p = cause(view.cursor); p >= 0 && chain.length < 7; p = cause(p)) chain.push(p);
  if (chain.length) out += '<h2>Causes</h2><ul class="chain">' + chain.map(p => link(p, `#${EV[p].i} ${sentence(EV[p])}`)).join('') + '</ul>';
  $('right').innerHTML = out;
}
const link = (p, text) => `<li><button class="mono" ${p >= 0 ? `data-p="${p}"` : 'disabled'}>${esc(text)}</button></li>`;

/* Returns the cause of a step: the step that sent its message, or the step whose write it waited for, or the previous step of the same server. */
function cause(p) {
  const e = EV[p];
  if (e.m !== undefined && MSG[e.m].s >= 0) return MSG[e.m].s;
  if (e.cause !== undefined && place.has(e.cause)) return place.get(e.cause);
  return past[p].length ? past[p][0] : -1;
}

function bar() {
  let out = `<svg viewBox="0 0 ${N} 26" preserveAspectRatio="none" aria-hidden="true">`, from = 0, term = topTerm(0);
  for (let p = 1; p <= N; p++) {
    const t = p < N ? topTerm(p) : -1;
    if (t !== term) { out += `<rect x="${from}" y="5" width="${p - from}" height="16" fill="var(--t${term % 8})" opacity=".55"><title>term ${term}</title></rect>`; from = p; term = t; }
  }
  EV.forEach((e, p) => { if (e.k === 'crash' || e.k === 'stop' || e.k === 'fault') out += `<rect x="${p}" y="0" width="${N / 300}" height="5" fill="var(--text)"/>`; });
  $('bar').innerHTML = out + '</svg>' + (BAD >= 0 ? `<i class="bad" style="left:${(BAD + .5) / N * 100}%"></i>` : '') + '<i id="tick"></i>';
  $('bar').setAttribute('aria-valuemax', N - 1);
}

/* ---- navigation ---- */
function go(p, quiet) {
  if (!(p >= 0 && p < N)) return;
  const relayout = view.predict || view.fold && (EV[p].q || EV[view.cursor].q);
  view.cursor = p;
  if (relayout) layout();
  const y = yOf[p], s = $('scroll');
  if (y < s.scrollTop + 40 || y > s.scrollTop + s.clientHeight - 60) s.scrollTop = Math.max(0, y - s.clientHeight * .4);
  draw();
  const before = p > 0 ? stateAfter(p - 1) : {}, state = stateAfter(p), e = EV[p];
  left(state, before); right(state, before);
  $('where').textContent = `#${e.i} of ${EV[N - 1].i}`;
  $('tick').style.left = (p + .5) / N * 100 + '%';
  $('bar').setAttribute('aria-valuenow', p);
  $('bar').setAttribute('aria-valuetext', `event ${e.i}: ${title(e)}`);
  $('live').textContent = `Event ${e.i} of ${EV[N - 1].i}. ${sentence(e)}${p === BAD ? '. Failure: ' + D.verdict.text : ''}`;
  if (!quiet) try { history.replaceState(null, '', '#' + e.i); } catch (x) { location.hash = e.i; }
}
const step = (by, ok) => { for (let p = view.cursor + by; p >= 0 && p < N; p += by) if (ok(p)) return go(p); };
const seen = p => rowOf.has(p) || view.predict;
const landmark = p => { const e = EV[p]; return ['crash', 'stop', 'fault', 'say'].includes(e.k) || (e.d || {}).role === 'LEADER' && p > 0 && lifeAt(e.n, p - 1)[1] !== 'LEADER' || p === BAD; };
const set = (id, on) => $(id).setAttribute('aria-pressed', on);
function toggle(what) {
  if (what === 'fold') set('fold', view.fold = !view.fold);
  if (what === 'past') set('past', (view.past = view.past >= 0 ? -1 : view.cursor) >= 0);
  layout(); go(view.cursor);
}
function hide(n) { if (n === '*') view.hidden.clear(); else if (!view.hidden.delete(n) && shown.length > 1) view.hidden.add(n); layout(); go(view.cursor); }
function theme(t) { view.theme = t; document.documentElement.dataset.theme = t; }
const toViolation = () => go(BAD >= 0 ? BAD : N - 1);
const flip = () => theme(view.theme === 'dark' ? 'light' : 'dark');
const KEYS = {
  ArrowDown: e => step(1, e.shiftKey ? p => EV[p].n === EV[view.cursor].n : seen), ArrowUp: e => step(-1, e.shiftKey ? p => EV[p].n === EV[view.cursor].n : seen),
  j: () => step(1, seen), k: () => step(-1, seen), ArrowRight: () => step(1, seen), ArrowLeft: () => step(-1, seen), Home: () => go(0), End: () => go(N - 1),
  '[': () => go(cause(view.cursor)), ']': () => { const m = (EV[view.cursor].out || []).map(o => MSG[o].r[0]).find(p => p !== undefined); go(m ?? effects[view.cursor][0] ?? -1); },
  v: toViolation, n: () => step(1, landmark), N: () => step(-1, landmark), h: () => toggle('fold'), c: () => toggle('past'), d: flip,
  p: () => { view.predict = !view.predict; layout(); go(view.cursor); }, '/': () => $('filter').focus(), '?': () => $('keys').showModal(),
};
document.addEventListener('keydown', e => {
  if (e.ctrlKey || e.metaKey || e.altKey || $('keys').open) return;
  if (e.target === $('filter')) {
    if (e.key === 'Escape') { $('filter').value = ''; filter(); }
    if (e.key === 'Escape' || e.key === 'Enter') $('scroll').focus();
    return;
  }
  const f = KEYS[e.key] || (/^[1-9]$/.test(e.key) && NODES[e.key - 1] && (() => hide(NODES[e.key - 1])));
  if (f && shortcuts.allows(e.key)) { e.preventDefault(); f(e); }
});
document.addEventListener('click', e => {
  const t = e.target.closest('[data-p],[data-n]');
  if (!t) return;
  if (t.dataset.n) hide(t.dataset.n);
  else if (t.dataset.to) { view.fold = false; set('fold', false); layout(); go(+t.dataset.p); }
  else go(+t.dataset.p);
});
$('prev').onclick = () => step(-1, seen); $('next').onclick = () => step(1, seen); $('violation').onclick = toViolation;
$('fold').onclick = () => toggle('fold'); $('past').onclick = () => toggle('past'); $('theme').onclick = flip; $('help').onclick = () => $('keys').showModal();
const filter = () => { view.filter = $('filter').value; layout(); };
$('filter').oninput = filter; $('filter').onsearch = filter;
$('scroll').onscroll = () => requestAnimationFrame(() => draw());
$('svg').onclick = () => {
  const s = $('scroll'), y0 = s.scrollTop, h = s.clientHeight, css = [...document.styleSheets[0].cssRules].map(r => r.cssText).filter(t => t.includes('svg.diagram')).join('');
  const root = [...getComputedStyle(document.documentElement)].filter(x => x.startsWith('--')).map(x => `${x}:${getComputedStyle(document.documentElement).getPropertyValue(x)}`).join(';');
  const text = `<svg xmlns="http://www.w3.org/2000/svg" class="diagram" style="${esc(root)}" width="${width}" height="${h}" viewBox="0 ${y0} ${width} ${h}"><style>${css.replace(/<|&/g, '')}</style>${svgOf(y0, y0 + h, false)}</svg>`;
  const a = document.createElement('a');
  a.href = URL.createObjectURL(new Blob([text], {type: 'image/svg+xml'})); a.download = D.name + '.svg'; a.click();
};
{
  const move = e => { const r = $('bar').getBoundingClientRect(); go(Math.min(N - 1, Math.max(0, Math.floor((e.clientX - r.left) / r.width * N)))); };
  $('bar').onpointerdown = e => { $('bar').setPointerCapture(e.pointerId); move(e); $('bar').onpointermove = move; };
  $('bar').onpointerup = () => $('bar').onpointermove = null;
}
function count() { const n = rowOf.size; $('count').textContent = n === N ? `${N} events` : `${n} of ${N} events`; }
addEventListener('resize', () => { layout(); go(view.cursor, true); });
addEventListener('hashchange', () => { const p = at(+location.hash.slice(1)); if (p !== undefined) go(p, true); });
addEventListener('beforeprint', () => { document.documentElement.dataset.theme = 'light'; if (rows.length <= 600) draw(true); });
addEventListener('afterprint', () => { theme(view.theme); draw(); });

function verdict() {
  const v = D.verdict, h = $('verdict'), headline = v.text.split('\n')[0].replace(/:\s*$/, '');
  h.className = v.ok ? 'ok' : 'bad';
  const facts = [v.rule && 'breaks the rule ' + v.rule, D.lesson, D.impl && 'with ' + ({mine: 'your code', reference: 'the reference'}[D.impl] || D.impl.replace('bug:', 'the bug ')), D.test, D.seed !== undefined && 'seed ' + D.seed, D.shrunk && `shrunk from ${D.shrunk.from} to ${D.shrunk.to} events of the simulator`, D.left && `${D.left} events are omitted`].filter(Boolean).join(' · ');
  h.innerHTML = `<h1 title="${esc(v.text)}">${v.ok ? '✓' : '✗'} ${esc(headline)}</h1><p class="soft">${esc(facts)}</p>` + (D.repro ? `<p><button id="copy">Copy</button> <code id="repro">${esc(D.repro)}</code></p>` : '');
  if (!D.repro) return;
  $('copy').onclick = async () => {
    let ok = true;
    try { await navigator.clipboard.writeText(D.repro); }
    catch (x) { getSelection().selectAllChildren($('repro')); ok = document.execCommand('copy'); }
    $('copy').textContent = ok ? 'Copied' : 'Press Ctrl+C';
    $('live').textContent = ok ? 'The command that repeats the run is copied' : 'The command is selected';
  };
}

document.addEventListener('DOMContentLoaded', () => {
  theme(matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', e => theme(e.matches ? 'dark' : 'light'));
  if (BAD < 0) $('violation').hidden = true;
  verdict(); bar(); layout();
  const linked = location.hash ? at(+location.hash.slice(1)) : undefined;
  go(linked ?? (BAD >= 0 ? BAD : at(D.start) ?? 0), true);
  $('scroll').focus({preventScroll: true});
});
