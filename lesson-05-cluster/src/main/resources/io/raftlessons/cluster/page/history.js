/* The chart of requests and leaders over time. */

const view = {
  /** The length of the visible time in seconds. */
  seconds: 60,
  /** The last visible time; null for the present. */
  end: null,
  /** The time of the event that the user has chosen. */
  chosen: null,
};

const LANE = 20;
const AXIS = 16;
const FAULTS = new Set(['silent', 'drill']);

function showHistory() {
  showTime();
  const state = model.state;
  const width = Math.max(280, $('chart').clientWidth);
  const left = width < 600 ? 30 : 92;
  const rateHeight = 74;
  const groups = groupsOf(state);
  const height = rateHeight + groups.length * LANE + AXIS + 8;
  const end = view.end || state.at_ms;
  const start = end - view.seconds * 1000;
  const x = at => left + ((width - left - 4) * (Math.min(end, Math.max(start, at)) - start)) / (end - start);
  show($('chart'),
    h('svg', { viewBox: `0 0 ${width} ${height}`, height, role: 'img', 'aria-label': spokenChart(groups) },
      rates(x, start, end, left, width, rateHeight),
      groups.map((group, i) => lane(group, rateHeight + 8 + i * LANE, x, start, end, left)),
      ticks(start, end, x, height),
      faults(x, start, end, rateHeight + 8 + groups.length * LANE),
      view.chosen && view.chosen >= start && view.chosen <= end
        ? h('line', { class: 'chosen', x1: x(view.chosen), x2: x(view.chosen), y1: 0, y2: height - AXIS })
        : null));
}

function spokenChart(groups) {
  const leaders = groups.map(group => {
    const leader = leaderOf(model.state, group);
    return groupName(group) + ': ' + (leader ? leader.node : 'unknown');
  });
  const rate = requestsPerSecond();
  return `Requests per second: ${rate === null ? 'unknown' : whole(rate)}. Leaders: ${leaders.join(', ')}`;
}

function rates(x, start, end, left, width, height) {
  const samples = model.rates.filter(sample => sample.at >= start - 1000 && sample.at <= end + 1000);
  const top = Math.max(10, ...samples.map(sample => sample.rate)) * 1.1;
  const y = rate => height - (height - 12) * (rate / top);
  const stretches = [];
  samples.forEach((sample, i) => {
    if (i === 0 || sample.at - samples[i - 1].at > MAX_GAP_MILLIS) stretches.push([]);
    stretches.at(-1).push(sample);
  });
  const known = stretches.map(stretch => ({ from: stretch[0].at, to: stretch.at(-1).at }));
  const line = stretch => stretch.map(sample => `${x(sample.at).toFixed(1)} ${y(sample.rate).toFixed(1)}`).join('L');
  return h('g', { id: 'rates' },
    gaps(known, start, end).map(gap => unknown(gap, x, 16, height - 16, 'unknown')),
    h('line', { class: 'grid', x1: left, x2: width, y1: height, y2: height }),
    h('text', { class: 'label', x: 0, y: 12 }, whole(top / 1.1) + (left > 50 ? ' req/s' : '')),
    stretches.map(stretch => h('path', { class: 'rate', d: `M${x(stretch[0].at)} ${height}L${line(stretch)}L${x(stretch.at(-1).at)} ${height}Z` })));
}

/** Returns the times between start and end that no known time covers. Leaves out those that lie between two samples. */
function gaps(known, start, end) {
  const begins = [start, ...known.map(time => time.to)];
  const ends = [...known.map(time => time.from), end];
  return begins.map((from, i) => ({ from, to: ends[i] })).filter(gap => gap.to - gap.from > 1000);
}

function unknown(gap, x, top, height, text) {
  const length = x(gap.to) - x(gap.from);
  return h('g', {},
    h('rect', { class: 'unknown', x: x(gap.from), y: top, width: length, height, rx: 2 }, h('title', {}, text)),
    length > 7 * text.length + 10 ? h('text', { class: 'label', x: x(gap.from) + 5, y: top + 12 }, text) : null);
}

function lane(group, top, x, start, end, left) {
  const runs = leadershipsOf(group).filter(run => run.to >= start && run.from <= end);
  return h('g', { id: 'lane-' + group },
    h('text', { class: 'label', x: 0, y: top + 13 }, left > 50 ? groupName(group) : group === 'raft' ? 'Raft' : 'P' + group),
    gaps(runs, start, end).map(gap => unknown(gap, x, top, LANE - 5, 'no leader known')),
    runs.map(run => {
      const from = x(run.from);
      const length = Math.max(2, x(run.to) - from);
      return h('g', {},
        h('rect', { class: 'run', style: colour(run.epoch), x: from, y: top, width: length, height: LANE - 5, rx: 2 },
          h('title', {}, `${run.leader} led in ${epochName(group, run.epoch)}`)),
        length > 50 ? h('text', { class: 'leader', x: from + 5, y: top + 12 }, run.leader) : null);
    }));
}

function ticks(start, end, x, height) {
  const most = (x(end) - x(start)) / 80;
  const step = [10, 20, 30, 60, 120, 300, 600].find(seconds => (end - start) / 1000 / seconds <= most) * 1000;
  const marks = [];
  for (let at = Math.ceil(start / step) * step; at <= end; at += step) {
    marks.push(
      h('line', { class: 'grid', x1: x(at), x2: x(at), y1: height - AXIS - 4, y2: height - AXIS }),
      h('text', { class: 'label', x: Math.min(x(at), x(end) - 26), y: height - 3, 'text-anchor': 'middle' }, clock(at)));
  }
  return marks;
}

/** Marks faults. A name is left out if it would cover the one before it. */
function faults(x, start, end, bottom) {
  let free = 0;
  return [...model.events.values()]
    .filter(event => FAULTS.has(event.kind) && event.at_ms >= start && event.at_ms <= end)
    .map(event => {
      const at = x(event.at_ms);
      const text = event.short || event.node;
      const half = text.length * 3.6;
      const centre = Math.min(Math.max(at, half), x(end) - half);
      const fits = centre - half >= free;
      if (fits) free = centre + half + 4;
      return h('g', {},
        h('line', { class: 'fault', x1: at, x2: at, y1: 14, y2: bottom }),
        fits ? h('text', { class: 'fault-name', x: centre, y: 11, 'text-anchor': 'middle' }, text) : null);
    });
}

/** Moves the chart to a time, unless it is visible already. */
function chooseTime(at) {
  view.chosen = at;
  const end = view.end || model.state.at_ms;
  showUntil(at < end - view.seconds * 1000 || at > end ? at + view.seconds * 500 : view.end);
}

/** Shows the time until the given one; null for the present. */
function showUntil(end) {
  view.end = end !== null && end < model.state.at_ms ? end : null;
  showHistory();
}

/** Places the slider. It moves to the left while the user looks at the past. */
function showTime() {
  const back = $('back');
  back.max = Math.max(back.step, KEPT_MILLIS / 1000 - view.seconds);
  back.value = view.end ? back.max - (model.state.at_ms - view.end) / 1000 : back.max;
  back.setAttribute('aria-valuetext', view.end ? 'until ' + clock(view.end) : 'live');
  $('live').setAttribute('aria-pressed', view.end === null);
}

function startHistory() {
  $('span').onchange = () => {
    view.seconds = Number($('span').value);
    showHistory();
  };
  $('back').oninput = () => {
    const back = $('back').max - $('back').value;
    showUntil(back > 0 ? model.state.at_ms - back * 1000 : null);
  };
  $('live').onclick = () => {
    view.chosen = null;
    showUntil(null);
  };
  window.addEventListener('resize', () => model.state && showHistory());
}
