// Shows the steps of the chapters with their states: in the text, in the tab Task and in a result.
'use strict';

/**
 * @typedef {object} Step a numbered step of a chapter, which leads to a stage
 * @property {string} id such as "step-4.2". The id is also the step's anchor
 * @property {number} number the position in the chapter, from 1
 * @property {string} name such as "Chapter 4, step 2"
 * @property {string} title
 * @property {number} chapter
 * @property {string} subject the subject of the chapter, such as "the log"
 * @property {string} article the id of the chapter
 * @property {string} place the address of the step's text
 * @property {string[]} hints The last hint has a sentence, and then our lines as a difference.
 * @property {Record<string, string>} files our files after the step, by names such as "MyRaft.java"
 *
 * @typedef {object} StepResult
 * @property {string} id
 * @property {StepState} state
 * @property {string[]} details what a failed check did, expected and saw
 * @property {string} note the sentences about a check that fails although its stage passes; empty for other steps
 */

class Steps {
  /** The stored states when the latest run began, by the ids of the steps. @type {Record<string, StepState | undefined>} */
  #before = {};

  /** @param {Workbench} bench */
  constructor(bench) {
    this.bench = bench;
    for (const stage of bench.tasks) {
      for (const step of stage.steps.filter(({id}) => $(id))) {
        const heading = $(step.id).nextElementSibling;
        heading.append(' ', this.#storedMark(stage, step));
      }
    }
    progress.show();
    store.watch(() => this.linkChips());
  }

  /** The steps of all stages of the workbench. @returns {Step[]} */
  get all() {
    return this.bench.tasks.flatMap(task => task.steps);
  }

  /** @param {string} [number] such as "4.2" @returns {Step | undefined} */
  numbered(number) {
    return this.all.find(({id}) => id === `step-${number}`);
  }

  /** @param {Step} step @returns {Task} */
  stageOf(step) {
    return this.bench.tasks.find(task => task.steps.includes(step));
  }

  /**
   * Returns the anchor of the student's step, if an earlier chapter of this page than that of the stage has this step.
   * @param {Task} stage
   * @returns {string | undefined}
   */
  earlierAnchor(stage) {
    const step = stage.steps.find(({id}) => progress.ofStep(this.bench.name, stage.id, id) !== 'passed');
    return step?.place.startsWith('#') && step.article !== stage.article ? step.id : undefined;
  }

  /** Lets the chip of each stage lead to the chapter on which the student works. */
  linkChips() {
    for (const chip of all('#workbench .chip')) {
      const task = this.bench.task(chip.dataset.task);
      chip.setAttribute('href', `#${this.earlierAnchor(task) ?? task.anchor}`);
    }
  }

  /** Remembers the states, so that the result can tell progress from a step that stays open. */
  beginRun() {
    for (const stage of this.bench.tasks) {
      for (const {id} of stage.steps) this.#before[id] = progress.ofStep(this.bench.name, stage.id, id);
    }
  }

  /**
   * Returns the subject of the hints: the step that the last run has left open, or else the whole task.
   * @param {Task} task
   * @returns {Step | Task}
   */
  subjectOfHints(task) {
    const verdicts = progress.of(this.bench.name).tasks;
    const first = state => task.steps.find(step => progress.ofStep(this.bench.name, task.id, step.id) === state);
    if (first('next')) return first('next');
    // A mistake in the stage matters more than an optional step.
    if (verdicts[task.id] === 'failed' || this.bench.results.storyStage === task.id) return task;
    if (verdicts[task.id] === 'passed') return first('optional') ?? task;
    const unsolved = this.bench.tasks.find(({id}) => verdicts[id] !== 'passed');
    if (first('later') && unsolved !== task) return this.subjectOfHints(unsolved);
    return task.steps[0] ?? task;
  }

  /** Returns all steps of a stage, with the states of the last run. @param {Task} stage */
  listOfStage(stage) {
    return this.#lists(stage.steps, step => this.#item(step, this.#storedMark(stage, step)));
  }

  /** Returns the steps of the chapter that a run has reached, and of a chapter that it has just completed. @param {StepResult[]} results */
  listOfRun(results) {
    const steps = this.#described(results);
    const chapters = [this.#justCompleted(steps), steps.findLast(({state}) => state !== 'later')?.chapter];
    return this.#lists(steps.filter(({chapter}) => chapters.includes(chapter)), step => {
      const mark = el('span', {className: 'step-state'}, step.state);
      mark.dataset.state = step.state;
      return this.#item(step, mark, step.details.length > 0 && !step.note && this.#details(step.details));
    });
  }

  /** Returns a note for each check that fails although its stage passes. @param {StepResult[]} results */
  notesOfRun(results) {
    return results.filter(({note}) => note).map(({note, details}) => el('section', {className: 'step-note'}, el('p', {}, note), this.#details(details)));
  }

  /**
   * Returns how far the student has come, or nothing if no step is next.
   * @param {StepResult[]} results
   * @returns {{tone: 'good' | '', headline: string, link?: HTMLElement, hint?: HTMLElement} | undefined}
   */
  summary(results) {
    const steps = this.#described(results);
    const next = steps.find(({state}) => state === 'next');
    if (!next) return undefined;
    const completed = this.#justCompleted(steps);
    if (completed) {
      const link = el('a', {className: 'button primary to-text', href: `#${next.article}`}, `Next: chapter ${next.chapter}`);
      return {tone: 'good', headline: `Chapter ${completed} is complete.`, link};
    }
    // A green headline would suggest that the student's last change was right.
    if (this.#before[next.id] === 'next') return {tone: '', headline: `Step ${next.number} is still next. Compare "Expected" with "Seen".`};
    if (this.#before[next.id] === 'passed') return {tone: '', headline: `${next.name} is open again.`, hint: this.#hintOfLeftStep(steps)};
    const passed = steps.findLast(({chapter, state}) => chapter === next.chapter && state === 'passed');
    return passed && this.#before[passed.id] !== 'passed'
      ? {tone: 'good', headline: `Step ${passed.number} has passed. Step ${next.number} is next.`}
      : {tone: '', headline: `Step ${next.number} is next.`};
  }

  /** Returns a button for the hints of the step on which the student worked before an earlier step was reopened. */
  #hintOfLeftStep(steps) {
    const left = steps.find(({id, state}) => state === 'later' && ['next', 'optional'].includes(this.#before[id]));
    return left && button(`Show a hint for ${left.name.toLowerCase()}`, () => this.bench.hintOfStep(left.id));
  }

  /** @param {StepResult[]} results @returns {(Step & StepResult)[]} */
  #described(results) {
    return results.map(result => ({...this.all.find(({id}) => id === result.id), ...result}));
  }

  /** Returns the number of the chapter that the student reads, if the next step begins the chapter after it. */
  #justCompleted(steps) {
    const position = steps.findIndex(({state, number}) => state === 'next' && number === 1);
    const before = steps[position - 1];
    return before?.place.startsWith('#') && before.article === shownArticle().id ? before.chapter : undefined;
  }

  /** Returns a mark that `progress.show` fills with the stored state of a step. */
  #storedMark(stage, step) {
    const mark = el('span', {className: 'step-state'});
    Object.assign(mark.dataset, {bench: this.bench.name, stage: stage.id, step: step.id});
    return mark;
  }

  /** Returns a heading and a list for each chapter. @param {Step[]} steps @param {(step: Step) => HTMLElement} item */
  #lists(steps, item) {
    return steps.filter(({number}) => number === 1).map(({chapter, subject}) => [
      el('h3', {}, `Chapter ${chapter}: ${subject}`),
      el('ul', {className: 'step-list'}, steps.filter(step => step.chapter === chapter).map(item)),
    ]);
  }

  #item(step, mark, details) {
    return el('li', {}, mark, el('a', {className: 'to-text', href: step.place}, `Step ${step.number}: ${step.title}`), details);
  }

  /** Gives each line its own element, so that a long line wraps behind the column of the labels. */
  #details(lines) {
    return el('pre', {className: 'step-details'}, lines.map(line => el('span', {}, line)));
  }
}
