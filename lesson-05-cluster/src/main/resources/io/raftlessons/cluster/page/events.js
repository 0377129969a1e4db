/* The list of events. */

/** The events that the list shows. It is only built again if there are others, because it is long. */
let shownEvents;

/** Whether the list keeps its newest event in view. Only scrolling by the user changes that, not a new height of the list. */
let isFollowing = true;

/** The position to which this script has last scrolled the list. */
let followedTop = 0;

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
  if (shownEvents !== model.events) {
    shownEvents = model.events;
    show($('timeline'), joinedEvents().map(event =>
      h('li', {},
        h('button', { type: 'button', tabindex: -1, style: event.epoch ? colour(event.epoch) : null, onclick: () => chooseTime(event.at_ms) },
          h('span', { class: 'soft number' }, dateAndTime(event.at_ms)),
          h('span', { class: event.kind === 'silent' || event.kind === 'problem' ? 'bad' : null }, eventText(event))))));
  }
  followEvents();
}

function followEvents() {
  if (!isFollowing) return;
  $('timeline').scrollTop = $('timeline').scrollHeight;
  followedTop = $('timeline').scrollTop;
}

function startEvents() {
  const list = $('timeline');
  list.onscroll = () => {
    if (isFollowing && list.scrollTop === followedTop) return;
    isFollowing = list.scrollTop + list.clientHeight >= list.scrollHeight - 2;
  };
  new ResizeObserver(followEvents).observe(list);
  // The list is a single Tab stop, and the arrow keys choose an event in it.
  list.onkeydown = key => {
    const step = { ArrowUp: -1, ArrowDown: 1 }[key.key];
    if (!step) return;
    key.preventDefault();
    const buttons = [...list.querySelectorAll('button')];
    const at = buttons.indexOf(document.activeElement);
    buttons[at < 0 ? buttons.length - 1 : at + step]?.focus();
  };
}
