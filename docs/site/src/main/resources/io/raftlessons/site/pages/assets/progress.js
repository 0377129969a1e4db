// Remembers the last verdict on each task, and shows it on the links to the tasks.
'use strict';

/** @typedef {'passed' | 'failed' | 'not started'} TaskState */

const progress = {
  /** @returns {{tasks: Record<string, TaskState>, score?: string}} */
  of: program => store.get(`progress:${program}`, {tasks: {}}),

  /**
   * @param {string} program
   * @param {Record<string, TaskState>} tasks the new verdicts, by the ids of their tasks
   * @param {string} [score] the score, if all tasks were graded together
   */
  record(program, tasks, score) {
    const old = this.of(program);
    store.set(`progress:${program}`, {tasks: {...old.tasks, ...tasks}, score: score ?? old.score});
    this.show();
  },

  /** Deletes the verdicts of a program. They are invalid after one of its files is replaced. */
  forget(program) {
    store.set(`progress:${program}`, {tasks: {}});
    this.show();
  },

  /** Replaces the verdicts of a program by uploaded ones. Ignores every part that is not a verdict or a score. */
  restore(program, uploaded) {
    const tasks = Object.entries(uploaded?.tasks ?? {}).filter(([, state]) => ['passed', 'failed', 'not started'].includes(state));
    this.forget(program);
    this.record(program, Object.fromEntries(tasks), typeof uploaded?.score === 'string' ? uploaded.score : undefined);
  },

  show() {
    for (const element of all('[data-task]')) {
      element.dataset.state = this.of(element.dataset.program).tasks[element.dataset.task] ?? '';
      if (element.matches('a')) {
        element.ariaLabel = [element.textContent, element.title, element.dataset.state].filter(Boolean).join(', ');
      }
    }
    for (const element of all('[data-score]')) element.textContent = this.of(element.dataset.score).score ?? '';
    const last = store.get('last-task');
    const link = last && $('begin') && all('a[data-task]').find(a => a.dataset.program === last.program && a.dataset.task === last.id);
    if (link) Object.assign($('begin'), {href: link.href, textContent: `Continue: ${link.textContent} ${link.title}`});
  },
};

progress.show();
store.watch(() => progress.show());
