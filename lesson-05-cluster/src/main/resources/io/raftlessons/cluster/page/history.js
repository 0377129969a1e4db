/* The chart of requests and leaders over time, and the list of events. */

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

/** The events that the list shows. It is only built again if there are others, because it is long. */
let shownEvents;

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
  const visible = item => item.to >= start && item.from <= end;
  show($('chart'),
    h('svg', { viewBox: `0 0 ${width} ${height}`, height, role: 'img', 'aria-label': spokenChart(groups) },
      rates(x, start, end, left, width, rateHeight),
      groups.map((group, i) => lane(group, rateHeight + 8 + i * LANE, x, visible, width, left)),
      ticks(start, end, x, height),
      faults(x, start, end, rateHeight + 8 + groups.length * LANE),
      view.chosen && view.chosen >= start && view.chosen <= end
        ? h('line', { class: 'chosen', x1: x(view.chosen), x2: x(view.chosen), y1: 0, y2: height - AXIS })
        : null));
}

function spokenChart(groups) {
  const leaders = groups.map(group => {
    const leader = leaderOf(model.state, group);
    return groupName(group) + ': ' + (leader ? leader.node : 'no leader');
  });
  return `${whole(requestsPerSecond())} requests per second. Leaders: ${leaders.join(', ')}`;
}

function rates(x, start, end, left, width, height) {
  const samples = model.rates.filter(sample => sample.at >= start - 1000 && sample.at <= end + 1000);
  const top = Math.max(10, ...samples.map(sample => sample.rate)) * 1.1;
  const y = rate => height - (height - 12) * (rate / top);
  const line = samples.map(sample => `${x(sample.at).toFixed(1)} ${y(sample.rate).toFixed(1)}`).join('L');
  return [
    h('line', { class: 'grid', x1: left, x2: width, y1: height, y2: height }),
    h('text', { class: 'label', x: 0, y: 12 }, whole(top / 1.1) + (left > 50 ? ' req/s' : '')),
    samples.length > 1
      ? h('path', { class: 'rate', d: `M${x(samples[0].at)} ${height}L${line}L${x(samples[samples.length - 1].at)} ${height}Z` })
      : null,
  ];
}

function lane(group, top, x, visible, width, left) {
  const runs = model.leaderships.filter(run => run.group === group && visible(run));
  return h('g', {},
    h('text', { class: 'label', x: 0, y: top + 13 }, left > 50 ? groupName(group) : group === 'raft' ? 'Raft' : 'P' + group),
    runs.map(run => {
      const from = x(run.from);
      const length = Math.max(2, x(run.to) - from);
      return h('g', {},
        h('rect', { class: 'run', style: colour(run.epoch), x: from, y: top, width: length, height: LANE - 5, rx: 2 },
          h('title', {}, `${run.leader} led with epoch ${run.epoch}`)),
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

/** Returns the events in their order. Equal ones of several partitions become one. */
function joinedEvents() {
  const joined = [];
  for (const event of model.events.values()) {
    const text = event.text.replace(/partition \d+/, 'partition');
    const last = event.partition === undefined ? undefined : equalEvent(joined, event.at_ms, text);
    if (last) {
      last.partitions.push(event.partition);
    } else {
      joined.push({ ...event, same: text, partitions: [event.partition] });
    }
  }
  return joined.slice(-1000);
}

/** Returns an event with this text that happened less than a second earlier; undefined if there is none. */
function equalEvent(events, at, text) {
  for (let i = events.length - 1; i >= 0 && at - events[i].at_ms < 1000; i--) {
    if (events[i].same === text) return events[i];
  }
  return undefined;
}

function eventText(event) {
  return event.partitions.length > 1
    ? event.text.replace(/partition \d+/, 'partitions ' + event.partitions.sort((a, b) => a - b).join(', '))
    : event.text;
}

function showEvents() {
  if (shownEvents === model.events) return;
  shownEvents = model.events;
  const list = $('timeline');
  const atEnd = list.scrollTop + list.clientHeight >= list.scrollHeight - 20;
  show(list, joinedEvents().map(event =>
    h('li', {},
      h('button', { type: 'button', style: event.epoch ? colour(event.epoch) : null, onclick: () => chooseTime(event.at_ms) },
        h('span', { class: 'soft number' }, dateAndTime(event.at_ms)),
        h('span', { class: event.kind === 'silent' || event.kind === 'problem' ? 'bad' : null }, eventText(event))))));
  if (atEnd) list.scrollTop = list.scrollHeight;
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
